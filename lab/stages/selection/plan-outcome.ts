/** Decides whether a run has tested what its plan is for. `verify` and `grade` both follow this. */
import { judgesByAll, labProperties } from '../../check/judged-by.ts';
import { isUnmet } from '../../check/properties/coverage.ts';
import type { Concern, PropertyResult, SkippedCheck } from '../../check/property.ts';
import { propertyNames, workloadPropertyNames, type Judgement } from '../../check/verdict.ts';
import { loadDuring } from '../../formats/history/delays.ts';
import { unsupportedDesign } from '../../formats/history/limits.ts';
import { conclude, type Examined, type Skip } from '../../support/check-outcome.ts';
import { wasOverloaded } from '../../support/overload.ts';
import { sumCounts } from '../../support/sum-counts.ts';

type Properties = readonly PropertyResult[];

export type PlanOutcome =
  | { readonly outcome: 'passed'; readonly examined: Examined; readonly unchecked: readonly SkippedCheck[] }
  | { readonly outcome: 'failed'; readonly properties: Properties }
  | { readonly outcome: 'inconclusive'; readonly cause: 'lab' | 'node'; readonly properties: Properties }
  | ({ readonly outcome: 'skipped'; readonly cause: 'design' | 'disk-faults' | 'no-evidence' } & Skip);

export function planOutcome(judgement: Judgement): PlanOutcome {
  const { facts, verdict, exitCode, properties } = judgement;
  const failed = (concern: Concern): Properties =>
    properties.filter((result) => result.verdict === 'fail' && result.concern === concern);
  if (exitCode === 1) return { outcome: 'failed', properties: failed('safety') };
  // Another attempt would reach the same limit, and the little progress until then is not the node's fault.
  const limit = facts.history.find((event) => event.f === 'limit')?.value;
  if (limit?.kind === unsupportedDesign)
    return { outcome: 'skipped', cause: 'design', reason: limit.message, remedy: limit.remedy ?? '' };
  if (verdict === 'error') return { outcome: 'inconclusive', cause: 'lab', properties: failed('lab') };
  if (verdict === 'fail') return { outcome: 'failed', properties: failed('liveness') };
  if (facts.skippedDiskFaults !== undefined) {
    const { reason, remedy } = facts.skippedDiskFaults;
    return { outcome: 'skipped', cause: 'disk-faults', reason, remedy };
  }
  const { judgedBy = [...propertyNames, ...workloadPropertyNames] } = facts.plan;
  const open = properties.filter(
    (result) => result.verdict !== 'pass' && [...judgedBy, ...labProperties].includes(result.name),
  );
  if (open.length > 0) return { outcome: 'inconclusive', cause: causeOf(judgement, open), properties: open };
  return passOrSkip(judgement, judgedBy);
}

const nothingApplies: Skip = {
  reason: 'none of the properties that grade this part had anything to check',
  remedy: 'Change the field judgedBy in the rubric, so that it lists a property that this fault plan tests.',
};

/**
 * A run without violations is skipped if its properties examined nothing, or if `coverage` or a property that was
 * named explicitly could not be checked.
 */
function passOrSkip({ properties, notJudged }: Judgement, judgedBy: readonly string[]): PlanOutcome {
  const unchecked = notJudged
    .filter(({ kind }) => kind === 'not-checked')
    .map(({ name, notJudged: why, remedy }) => ({ name, reason: `${name} was not checked: ${why}`, remedy }));
  const required = unchecked.find(({ name }) => name === 'coverage' || !judgesByAll(judgedBy));
  const counts = properties.map((result) =>
    result.verdict === 'pass' && !labProperties.includes(result.name)
      ? Object.fromEntries(
          Object.entries(result.examined).map(([kind, count]) => [`${kind} (${result.name})`, count]),
        )
      : undefined,
  );
  const concluded =
    required === undefined ? conclude(sumCounts(counts), nothingApplies) : { skipped: required };
  if (!('skipped' in concluded)) return { outcome: 'passed', examined: concluded.examined, unchecked };
  const { reason, remedy } = concluded.skipped;
  return { outcome: 'skipped', cause: 'no-evidence', reason, remedy };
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
