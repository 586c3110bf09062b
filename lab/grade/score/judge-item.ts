/** Judges a run for one item: only the properties of its part cost points. Pure. */
import type { JobEvidence, JobFinding, JobOutcome } from '../work/job.ts';
import { isLacking } from '../../verdict/coverage.ts';
import type { UnjudgedProperty, PropertyResult } from '../../verdict/property.ts';
import { overall, type ExitCode, type Judgement } from '../../verdict/verdict.ts';
import { linearizableWithoutReads, linearizableWrites } from './linearizable-writes.ts';

type RunPlace = Pick<JobEvidence, 'run' | 'replay'>;

export function judgeItem(judgement: Judgement, judgedBy: readonly string[], place: RunPlace): JobOutcome {
  const { properties } = judgement;
  const writes = linearizableWithoutReads(judgement.facts);
  const all = 'notJudged' in writes ? properties : [...properties, writes];
  const mine = all.filter(({ name }) => judgedBy.includes(name));
  const broken = (concern: PropertyResult['concern']) =>
    mine.filter((result) => result.verdict === 'fail' && result.concern === concern);
  const remarks = all
    .filter(
      (result) => isBroken(result) && !judgedBy.includes(result.name) && result.name !== linearizableWrites,
    )
    // If the writes alone have no order, it is no news that writes and reads together have none.
    .filter(({ name }) => name !== 'linearizable' || !isBroken(writes))
    .map(findingOf);
  const about = { remarks, ...place };

  const unsafe = broken('safety');
  if (unsafe.length > 0) {
    const findings = unsafe.map((result) =>
      result.name === 'linearizable' && isBroken(writes)
        ? notByReading(findingOf(result))
        : findingOf(result),
    );
    return { verdict: 'fail', findings: explained(findings, judgement), ...about };
  }
  // A fault of the lab may have broken liveness too.
  const lab = properties.filter(({ concern, verdict }) => concern === 'lab' && verdict === 'fail');
  if (lab.length > 0) return { verdict: 'undecided', cause: 'lab', findings: lab.map(findingOf), ...about };
  const stuck = broken('liveness');
  if (stuck.length > 0)
    return { verdict: 'fail', findings: explained(stuck.map(findingOf), judgement), ...about };
  const deciding = new Set([...mine, ...properties.filter(({ name }) => name === 'coverage')]);
  const doubts = [...deciding].filter(({ verdict }) => verdict !== 'pass');
  if (doubts.length === 0) return { verdict: 'pass', findings: [], ...about };
  return { verdict: 'undecided', cause: causeOf(judgement), findings: doubts.map(findingOf), ...about };
}

/** The exit code of a run that is judged for one item, as docs/results.md words it. */
export function exitCodeFor({ properties, facts }: Judgement, judgedBy: readonly string[]): ExitCode {
  const deciding = [...judgedBy, 'coverage', 'lab'];
  const results = [...properties, linearizableWithoutReads(facts)].filter((result) => 'verdict' in result);
  return overall(results.filter(({ name }) => deciding.includes(name))).exitCode;
}

/** Of a run. A node that did too little in the rest did not do it for want of time. */
const standstillMax = 1 / 10;

/**
 * Why a run says nothing. The lab is the cause when it stood still for long, or when a fault was not in force
 * although a leader was there. The node is the cause when it left nothing to judge.
 */
function causeOf({ facts, coverage }: Judgement): 'lab' | 'node' {
  const stoodStillNs = facts.lags.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0);
  if (stoodStillNs > standstillMax * facts.endNs) return 'lab';
  if (facts.steps.some(({ last }) => last.value.stage === 'skipped')) return 'node';
  return coverage.filter(isLacking).some(({ name }) => name.startsWith('fault:')) ? 'lab' : 'node';
}

function isBroken(result: PropertyResult | UnjudgedProperty): result is PropertyResult {
  return (
    'verdict' in result &&
    result.verdict === 'fail' &&
    (result.concern === 'safety' || result.concern === 'liveness')
  );
}

/** For a part about reads: tells the student that reading is not the cause. */
function notByReading(finding: JobFinding): JobFinding {
  const hint =
    'This is not made by reading: without the reads that were made while faults were at work it is still there. Look first at the parts that are about writes.';
  return { ...finding, details: [...finding.details, hint] };
}

/** Adds the probable cause, if one is known, to the first finding. */
function explained([first, ...others]: readonly JobFinding[], { cause }: Judgement): JobFinding[] {
  if (first === undefined) return [];
  const why = cause === undefined ? {} : { why: [cause.says, ...cause.proof].join('\n') };
  return [{ ...first, ...why }, ...others];
}

function findingOf({ name, verdict, evidence }: PropertyResult): JobFinding {
  const [first, ...others] = evidence;
  return {
    property: name,
    summary: first?.summary ?? verdict,
    details: [...(first?.details ?? []), ...others.map(({ summary }) => summary)],
  };
}
