/** Compares the failed properties of a run with the user's expected failures. */
import { causeWithoutTraces } from '../diagnosis/cause.ts';
import type { Evidence } from '../evidence.ts';
import { evidenceMax } from '../finding.ts';
import { judge, type Judgement } from '../verdict.ts';
import {
  compareFailures,
  isExpected,
  isListed,
  type ExpectedFailures,
  type ObservedFailure,
} from './expected-failures.ts';

/**
 * Adds the comparison with `list` to a judgement. A property reports only its first and most severe
 * findings, so filtering its result could hide a new failure. A failed run is therefore checked a second time,
 * with the expected findings left out.
 */
export function withExpectedFailures(judgement: Judgement, list: ExpectedFailures | undefined): Judgement {
  if (list === undefined) return judgement;
  const failedNames = new Set(failuresOf(judgement).map(({ property }) => property));
  const accepted: ObservedFailure[] = [];
  const accepts = (
    property: string,
    evidence: Pick<Evidence, 'rule' | 'summary'>,
    only?: 'listed',
  ): boolean => {
    const failure = failureOf(property, evidence);
    if (!failedNames.has(property) || !(only === 'listed' ? isListed : isExpected)(list, failure))
      return false;
    accepted.push(failure);
    return true;
  };
  const second = failedNames.size === 0 ? judgement : judge({ ...judgement.facts, accepts });
  // The traces may blame an accepted bug, which would be the wrong explanation of a new failure.
  const blamesAccepted = accepted.some(({ rule }) => rule !== undefined && rule === second.cause?.rule);
  const remaining = blamesAccepted
    ? { ...second, cause: causeWithoutTraces(second.facts, second.properties) }
    : second;
  const isComplete = judgement.facts.phases.has('recover');
  const comparison = compareFailures(
    list,
    [...accepted, ...hiddenLoss(judgement, remaining, accepted), ...failuresOf(remaining)],
    ({ property }) =>
      isComplete &&
      remaining.properties.some(({ name, outcome }) => name === property && outcome === 'passed'),
  );
  return { ...judgement, remaining, comparison: { ...comparison, exitCode: remaining.exitCode } };
}

/** Returns the run's lost write, if that has vanished with the violations that an entry without a harm accepts. */
function hiddenLoss(
  whole: Judgement,
  remaining: Judgement,
  accepted: readonly ObservedFailure[],
): ObservedFailure[] {
  const isLoss = ({ harm }: ObservedFailure): boolean => harm === 'lost-write';
  const loss = failuresOf(whole).find(isLoss);
  const hider = accepted.find(({ property, harm }) => property === loss?.property && harm === undefined);
  if (loss === undefined || hider === undefined || [...accepted, ...failuresOf(remaining)].some(isLoss))
    return [];
  return [{ ...loss, rule: hider.rule, isHidden: true }];
}

/**
 * Returns the judgement that reports explain: the one without the expected failures. A property that had only
 * expected failures is left out, because it did not pass.
 */
export function reportedJudgement(judgement: Judgement): Judgement {
  const { remaining, comparison } = judgement;
  if (remaining === undefined || comparison === undefined) return judgement;
  const properties = remaining.properties.filter(
    ({ name, outcome }) =>
      outcome !== 'passed' || !comparison.expected.some(({ property }) => property === name),
  );
  return { ...remaining, properties, comparison };
}

/** Returns whether a run must continue after a violation, because that violation may be an expected one. */
export function needsWholeRun(list: ExpectedFailures | undefined): boolean {
  return (
    list !== undefined &&
    (list.isUpdating === true || list.entries.some((entry) => !entry.case && !entry.api))
  );
}

export function failuresOf({ properties }: Judgement): ObservedFailure[] {
  return properties
    .filter(({ outcome }) => outcome === 'failed')
    .flatMap(({ name, evidence }) => evidence.slice(0, evidenceMax).map((item) => failureOf(name, item)));
}

function failureOf(
  property: string,
  { rule, harm, summary, signature }: Pick<Evidence, 'rule' | 'harm' | 'summary' | 'signature'>,
): ObservedFailure {
  return { property, rule, ...(harm && { harm }), signature, seen: summary };
}
