/** Decides whether a run has tested what its plan is for. `verify` and `grade` both follow this. */
import {
  concludeCheck,
  isFailure,
  skippedCheck,
  type CheckResult,
  type Concern,
} from '../../check/check-result.ts';
import { labProperties } from '../../check/judged-by.ts';
import { isUnmet } from '../../check/properties/coverage.ts';
import type { PropertyResult } from '../../check/property.ts';
import { propertyNames, workloadPropertyNames, type Judgement } from '../../check/verdict.ts';
import { loadDuring } from '../../formats/history/delays.ts';
import { unsupportedDesign } from '../../formats/history/limits.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { wasOverloaded } from '../../support/overload.ts';
import { sumCounts } from '../../support/sum-counts.ts';

export type PlanResult = CheckResult & {
  /** The properties that kept the plan from passing. */
  readonly properties?: readonly PropertyResult[];
  /** For a pass: the properties that could not be checked. */
  readonly unchecked?: readonly CheckResult<'skipped'>[];
};

const name = 'plan';

export function planResult(judgement: Judgement): PlanResult {
  const { facts, verdict, exitCode, properties } = judgement;
  const failed = (concern: Concern): PropertyResult[] =>
    properties.filter((result) => isFailure(result) && result.concern === concern);
  if (exitCode === 1) return decidedBy(failed('safety'));
  // Another attempt would reach the same limit, and the little progress until then is not the node's fault.
  const limit = facts.history.find((event) => event.f === 'limit')?.value;
  if (limit?.kind === unsupportedDesign)
    return skippedCheck(name, 'unmapped', { reason: limit.message, remedy: limit.remedy ?? '' });
  if (verdict === 'error') return decidedBy(failed('lab'));
  if (verdict === 'fail') return decidedBy(failed('liveness'));
  if (facts.skippedDiskFaults !== undefined)
    return skippedCheck(name, 'disk-faults', facts.skippedDiskFaults);
  const { judgedBy = [...propertyNames, ...workloadPropertyNames] } = facts.plan;
  const open = properties
    .filter((result) => result.outcome === 'inconclusive')
    .filter((result) => [...judgedBy, ...labProperties].includes(result.name));
  if (open[0] === undefined) return passOrSkip(judgement, judgedBy);
  return { ...open[0], cause: causeOf(judgement, open), properties: open };
}

/** The first of the properties gives the plan its name and its outcome. */
function decidedBy(properties: readonly PropertyResult[]): PlanResult {
  if (properties[0] === undefined) throw new TypeError('no property explains the verdict of the run');
  return { ...properties[0], properties };
}

const nothingApplies: Skip = {
  reason: 'none of the properties that grade this part had anything to check',
  remedy: 'Change the field judgedBy in the rubric, so that it lists a property that this fault plan tests.',
};

/**
 * A run without violations is skipped if its properties examined nothing, or if `coverage` or a property that was
 * named explicitly could not be checked. A list of all properties, which is a rubric's default, singles out none.
 */
function passOrSkip({ properties, notJudged }: Judgement, judgedBy: readonly string[]): PlanResult {
  const unchecked = notJudged
    .filter(({ cause }) => cause === 'no-evidence')
    .map((skip) => ({ ...skip, reason: `${skip.name} was not checked: ${skip.reason}` }));
  const isNamedExplicitly = !propertyNames.every((property) => judgedBy.includes(property));
  const required = unchecked.find((skip) => skip.name === 'coverage' || isNamedExplicitly);
  const counts = properties.map((result) =>
    result.outcome === 'passed' && !labProperties.includes(result.name)
      ? Object.fromEntries(
          Object.entries(result.examined).map(([kind, count]) => [`${kind} (${result.name})`, count]),
        )
      : undefined,
  );
  return required ?? { ...concludeCheck(name, sumCounts(counts), nothingApplies), unchecked };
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
