/**
 * Groups failures into findings. Rule names cannot tell which failures share a cause, so failures are merged only on
 * evidence, and one bug may give several findings. The rules' `causes` decide only which comes first.
 */
import { isSameLine, type SourceLine } from '../../formats/recording/recording.ts';
import { worstFirst, type Impact } from './impacts.ts';
import { causesOf, type RaftRuleName } from './rules.ts';

export interface RatedFailure extends Impact {
  /** The violated rule, if the evidence names one. A crash does not. */
  readonly symptom?: RaftRuleName | 'crash' | undefined;
  /** What the failure needed besides elections and replication, such as a restart. */
  readonly conditions?: readonly string[];
  readonly location?: (SourceLine & { readonly helper?: SourceLine | undefined }) | undefined;
}

/**
 * Returns one group for each finding. Failures at one source line form a group. A failure without a line joins those
 * of its rule, unless they are at several lines.
 *
 * The groups, and the failures in each, are ordered by severity, then causes before effects, and then as given.
 */
export function groupFailures<F extends RatedFailure>(failures: readonly F[]): (readonly [F, ...F[]])[] {
  const ordered = inOrder(failures);
  const located = ordered.filter(({ location }) => location !== undefined);
  const firstAtLine = (failure: F): F => located.find((other) => sharesLine(failure, other)) ?? failure;
  const keyOf = (failure: F): unknown => {
    const { symptom, location } = failure;
    if (location !== undefined || symptom === undefined) return firstAtLine(failure);
    const lines = new Set(located.filter((other) => other.symptom === symptom).map(firstAtLine));
    return lines.size === 1 && symptom !== 'crash' ? [...lines][0] : symptom;
  };
  return [...Map.groupBy(ordered, keyOf).values()] as [F, ...F[]][];
}

/** The course's tests name only the innermost line of a panic, which may be in a helper. */
function sharesLine(a: RatedFailure, b: RatedFailure): boolean {
  return (
    isSameLine(a.location, b.location) ||
    (a.symptom === 'crash' && isSameLine(a.location, b.location?.helper))
  );
}

function inOrder<F extends RatedFailure>(failures: readonly F[]): F[] {
  const left = failures.toSorted(worstFirst);
  const isFirst = (failure: F): boolean =>
    failure.severity === left[0]?.severity &&
    !left.some(
      (other) => other.severity === failure.severity && mayCause(other, failure) && !mayCause(failure, other),
    );
  return failures.flatMap(() => left.splice(Math.max(0, left.findIndex(isFirst)), 1));
}

/** A violation that was seen only after a restart, for example, did not cause a failure without one. */
function mayCause(cause: RatedFailure, { symptom, conditions }: RatedFailure): boolean {
  if (symptom === 'crash') return true;
  return (
    causesOf(symptom).some((rule) => rule === cause.symptom) &&
    (cause.conditions ?? []).every((condition) => conditions?.includes(condition) ?? true)
  );
}
