/** Converts the outcome of a plan into that of a grading job, without side effects. */
import { bypassedLinks } from '../../../check/judged-by.ts';
import { linearizableWithoutReads } from '../../../check/properties/linearizable-writes.ts';
import type { PropertyResult } from '../../../check/property.ts';
import { stuck, worstFirst } from '../../../check/rules/impacts.ts';
import { isRaftRule } from '../../../check/rules/rules.ts';
import type { Judgement } from '../../../check/verdict.ts';
import { isObserved } from '../../../explain/story/select-finding.ts';
import { impactsOf } from '../../../check/severity.ts';
import { planResult } from '../../../stages/selection/plan-outcome.ts';
import { describeSkip } from '../../../support/check-outcome.ts';
import { noEvidence, type JobEvidence, type JobFinding, type JobOutcome } from '../work/job-outcome.ts';

export function judgeItem(judgement: Judgement, location: Pick<JobEvidence, 'run' | 'replay'>): JobOutcome {
  const result = planResult(judgement);
  const about = { findings: [], remarks: judgement.ignored.map(findingOf), ...location };
  const { properties = [] } = result;
  switch (result.outcome) {
    case 'passed': {
      const unchecked = (result.unchecked ?? []).map(describeSkip);
      return { verdict: 'pass', ...about, ...(unchecked.length > 0 && { unchecked }) };
    }
    case 'failed': {
      const findings = properties.map((property) =>
        property.name === 'linearizable' && linearizableWithoutReads(judgement.facts).outcome === 'failed'
          ? withHintAboutWrites(findingOf(property))
          : findingOf(property),
      );
      return { verdict: 'fail', ...about, findings: explained(findings, judgement) };
    }
    case 'inconclusive':
      return {
        verdict: 'undecided',
        cause: result.cause === 'node' ? 'node' : 'lab',
        ...about,
        findings: properties.map(findingOf),
      };
    case 'skipped': {
      const { reason, remedy, cause } = result;
      const skipped = { reason, remedy, ...(cause === 'disk-faults' && { lacks: cause }) };
      return {
        verdict: 'skipped',
        skipped,
        ...about,
        ...(cause === 'unmapped' && { bridgeFailure: reason }),
      };
    }
  }
}

/** A search only looks for failures, so a run that tested less than it planned withholds no points. */
export function judgeSearchRun(...run: Parameters<typeof judgeItem>): JobOutcome {
  const outcome = judgeItem(...run);
  if (outcome.verdict !== 'undecided' || outcome.cause === 'lab') return outcome;
  const reason = outcome.findings[0]?.summary ?? 'the run was inconclusive';
  return {
    verdict: 'skipped',
    skipped: { reason, remedy: 'Its report has the details.' },
    ...noEvidence,
    ...run[1],
  };
}

/** Returns the violations of safety among a run's failed properties or, without any, those of liveness. */
export function worstFindings(failed: readonly PropertyResult[]): JobFinding[] {
  const { safety, liveness = [] } = Object.groupBy(failed, ({ concern }) => concern);
  return (safety ?? liveness).map(findingOf);
}

/** Returns all violations of a run. */
export function violationsOf(judgement: Judgement): JobFinding[] {
  const { outcome, properties = [] } = planResult(judgement);
  return outcome === 'failed' ? explained(properties.map(findingOf), judgement) : [];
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

/** Files the first finding under the run's probable cause. That is explained only if it was observed. */
function explained([first, ...others]: readonly JobFinding[], { cause }: Judgement): JobFinding[] {
  if (first === undefined) return [];
  if (cause === undefined) return [first, ...others];
  const why = isObserved(cause) && { why: [cause.says, ...cause.proof].join('\n') };
  return [{ ...first, rule: cause.rule, ...why }, ...others];
}

/** Later violations of a run are often consequences of its first. Evidence from captured messages is in order already. */
function earliestFirst(evidence: PropertyResult['evidence']): PropertyResult['evidence'] {
  if (evidence.some(({ messages }) => messages !== undefined)) return evidence;
  return evidence.toSorted((a, b) => (a.events.at(-1) ?? 0) - (b.events.at(-1) ?? 0));
}

function findingOf(result: PropertyResult): JobFinding {
  const { name, outcome, concern, evidence } = result;
  const [first, ...others] = evidence.every(({ rule }) => rule !== undefined)
    ? earliestFirst(evidence)
    : evidence;
  const violated = isRaftRule(name) ? name : first?.rule;
  return {
    property: name,
    ...(concern === 'safety' && violated !== undefined && { violated }),
    summary: first?.summary ?? outcome,
    details: [...(first?.details ?? []), ...others.map(({ summary }) => summary)],
    ...(concern !== 'lab' &&
      name !== bypassedLinks &&
      (outcome === 'failed' ? impactsOf(result).toSorted(worstFirst)[0] : stuck)),
  };
}
