/**
 * Grades one run for a rubric item, without side effects. Only the properties listed in the `judgedBy` field
 * of the item's rubric part can cost points.
 */
import { conclude, describeSkip, type Skip } from '../../support/check-outcome.ts';
import { unsupportedDesign } from '../../formats/history/limits.ts';
import type { JobEvidence, JobFinding, JobOutcome } from '../work/job.ts';
import { wasOverloaded } from '../../support/overload.ts';
import { loadDuring } from '../../formats/history/delays.ts';
import { isUnmet } from '../../check/properties/coverage.ts';
import type { UnjudgedProperty, PropertyResult } from '../../check/property.ts';
import { overall, type ExitCode, type Judgement } from '../../check/verdict.ts';
import { crashed, ruleImpacts, stuck as noProgress, type Impact } from '../../conformance/runner/severity.ts';
import { judgesByAll } from '../rubric/rubric.ts';
import { linearizableWithoutReads, linearizableWrites } from './linearizable-writes.ts';
import { sumCounts } from '../../support/sum-counts.ts';

type RunLocation = Pick<JobEvidence, 'run' | 'replay'>;

/** The name of the finding for nodes that communicate outside the lab's network. */
export const bypassedLinks = 'links';

export function judgeItem(
  judgement: Judgement,
  judgedBy: readonly string[],
  location: RunLocation,
): JobOutcome {
  const { properties } = judgement;
  const writes = linearizableWithoutReads(judgement.facts);
  const all = 'notJudged' in writes ? properties : [...properties, writes];
  const graded = all.filter(({ name }) => judgedBy.includes(name));
  const failed = (concern: PropertyResult['concern']) =>
    graded.filter((result) => result.verdict === 'fail' && result.concern === concern);
  const remarks = all
    .filter(
      (result) => isViolated(result) && !judgedBy.includes(result.name) && result.name !== linearizableWrites,
    )
    // If the writes alone are not linearizable, the full history cannot be linearizable either. A separate
    // remark about the full history would add nothing.
    .filter(({ name }) => name !== 'linearizable' || !isViolated(writes))
    .map(findingOf);
  const about = { remarks, ...location };

  const unsafe = failed('safety');
  if (unsafe.length > 0) {
    const findings = unsafe.map((result) =>
      result.name === 'linearizable' && isViolated(writes)
        ? withHintAboutWrites(findingOf(result))
        : findingOf(result),
    );
    return { verdict: 'fail', findings: explained(findings, judgement), ...about };
  }
  // The run fails if the nodes bypassed the lab's proxies, because the contract allows them to use only the
  // addresses in RAFT_PEERS. The lab cannot be the cause: an earlier run with the reference node showed that
  // those addresses work.
  if (judgement.bypass !== undefined) {
    const { summary, details = [] } = judgement.bypass;
    return {
      verdict: 'fail',
      findings: [{ property: bypassedLinks, summary, details: [...details] }],
      ...about,
    };
  }
  // Another attempt would reach the same limit, and the little progress until then is not the node's fault.
  const limit = judgement.facts.history.find((event) => event.f === 'limit')?.value;
  if (limit?.kind === unsupportedDesign) {
    const skipped = { reason: limit.message, remedy: limit.remedy ?? '' };
    return { verdict: 'skipped', skipped, bridgeFailure: limit.message, findings: [], ...about };
  }
  // Check for a failure of the lab before checking liveness. A broken lab could be the reason why the cluster
  // made no progress.
  const lab = properties.filter(({ concern, verdict }) => concern === 'lab' && verdict === 'fail');
  if (lab.length > 0) return { verdict: 'undecided', cause: 'lab', findings: lab.map(findingOf), ...about };
  const stuck = failed('liveness');
  if (stuck.length > 0)
    return { verdict: 'fail', findings: explained(stuck.map(findingOf), judgement), ...about };
  const { skippedDiskFaults } = judgement.facts;
  if (skippedDiskFaults !== undefined) {
    const { reason, remedy } = skippedDiskFaults;
    return { verdict: 'skipped', skipped: { reason, remedy, lacks: 'disk-faults' }, findings: [], ...about };
  }
  const deciding = new Set([...graded, ...properties.filter(({ name }) => name === 'coverage')]);
  const inconclusive = [...deciding].filter(({ verdict }) => verdict !== 'pass');
  if (inconclusive.length > 0)
    return {
      verdict: 'undecided',
      cause: causeOf(judgement, inconclusive),
      findings: inconclusive.map(findingOf),
      ...about,
    };
  const unjudged = 'notJudged' in writes ? [...judgement.notJudged, writes] : judgement.notJudged;
  return { ...passOrSkip(graded, unjudged, judgedBy), findings: [], ...about };
}

const nothingApplies: Skip = {
  reason: 'none of the properties that grade this part had anything to check',
  remedy: 'Change the field judgedBy in the rubric, so that it lists a property that this fault plan tests.',
};

/**
 * Decides whether a run without violations counts as passed or as skipped. It counts as skipped if:
 * - the graded properties examined nothing,
 * - the property `coverage` could not be checked, or
 * - a property that the rubric names explicitly could not be checked.
 *
 * Any other unchecked property is only mentioned in the report.
 */
function passOrSkip(
  graded: readonly PropertyResult[],
  unjudged: readonly UnjudgedProperty[],
  judgedBy: readonly string[],
) {
  const unchecked = unjudged
    .filter(({ name, kind }) => kind === 'not-checked' && (judgedBy.includes(name) || name === 'coverage'))
    .map(({ name, notJudged, remedy }) => ({
      name,
      reason: `${name} was not checked: ${notJudged}`,
      remedy,
    }));
  const required = unchecked.find(({ name }) => name === 'coverage' || !judgesByAll(judgedBy));
  if (required !== undefined)
    return { verdict: 'skipped', skipped: { reason: required.reason, remedy: required.remedy } } as const;
  // Only safety and liveness properties count as evidence for a pass. The properties `lab` and `coverage`
  // describe the run rather than the node.
  const counts = graded.map((result) =>
    result.verdict === 'pass' && (result.concern === 'safety' || result.concern === 'liveness')
      ? Object.fromEntries(
          Object.entries(result.examined).map(([kind, count]) => [`${kind} (${result.name})`, count]),
        )
      : undefined,
  );
  const outcome = conclude(sumCounts(counts), nothingApplies);
  if ('skipped' in outcome) return { verdict: 'skipped', ...outcome } as const;
  return {
    verdict: 'pass',
    ...outcome,
    ...(unchecked.length > 0 && { unchecked: unchecked.map(describeSkip) }),
  } as const;
}

/**
 * Returns the exit code of a run, considering only the properties that grade one rubric item
 * (docs/results.md).
 */
export function exitCodeFor({ properties, facts, bypass }: Judgement, judgedBy: readonly string[]): ExitCode {
  if (bypass !== undefined) return 1;
  const deciding = [...judgedBy, 'coverage', 'lab'];
  const results = [...properties, linearizableWithoutReads(facts)].filter((result) => 'verdict' in result);
  return overall(results.filter(({ name }) => deciding.includes(name))).exitCode;
}

/**
 * Returns whether the lab or the node is to blame for an inconclusive run. The lab is to blame if the machine
 * was overloaded, or if the lab failed to inject a fault into an existing target. The node is to blame if it
 * made too little progress to be checked.
 */
function causeOf({ facts, coverage }: Judgement, inconclusive: readonly PropertyResult[]): 'lab' | 'node' {
  if (inconclusive.some(({ evidence }) => evidence.some(({ overloaded }) => overloaded))) return 'lab';
  if (wasOverloaded(loadDuring(facts, { fromNs: 0, toNs: facts.endNs }))) return 'lab';
  if (facts.steps.some(({ last }) => last.value.stage === 'skipped')) return 'node';
  return coverage.filter(isUnmet).some(({ name }) => name.startsWith('fault:')) ? 'lab' : 'node';
}

function isViolated(result: PropertyResult | UnjudgedProperty): result is PropertyResult {
  return (
    'verdict' in result &&
    result.verdict === 'fail' &&
    (result.concern === 'safety' || result.concern === 'liveness')
  );
}

/**
 * A hint for a student who failed a rubric item about reads. It is shown if the history is not linearizable
 * even without the reads.
 */
export const notCausedByReads =
  'Your read path is not the cause: the violation remains when the reads made during faults are ignored. Fix the rubric parts that test writes first.';

function withHintAboutWrites(finding: JobFinding): JobFinding {
  return { ...finding, details: [...finding.details, notCausedByReads] };
}

/** Adds the probable cause, if one is known, to the first finding. */
function explained([first, ...others]: readonly JobFinding[], { cause }: Judgement): JobFinding[] {
  if (first === undefined) return [];
  const why = cause === undefined ? {} : { rule: cause.rule, why: [cause.says, ...cause.proof].join('\n') };
  return [{ ...first, ...why }, ...others];
}

function impactOf({ name, verdict, concern, evidence }: PropertyResult): Impact {
  if (name === 'alive') return crashed;
  if (verdict !== 'fail' || concern !== 'safety') return noProgress;
  const rule = evidence[0]?.rule;
  return rule !== undefined && ruleImpacts[rule].severity === 'data' ? ruleImpacts[rule] : wrongResponse;
}

const wrongResponse: Impact = { severity: 'data', consequence: 'Clients can get wrong responses.' };

function findingOf(result: PropertyResult): JobFinding {
  const { name, verdict, concern, evidence } = result;
  const [first, ...others] = evidence;
  return {
    property: name,
    summary: first?.summary ?? verdict,
    details: [...(first?.details ?? []), ...others.map(({ summary }) => summary)],
    ...(concern !== 'lab' && impactOf(result)),
  };
}
