/** A file of expected failures lists those of fuzzing as the test case `steps`, but a run fails by its properties. */
import {
  isListed,
  type ExpectedFailure,
  type ExpectedFailures,
  type ObservedFailure,
  stepsCaseName,
} from '../../../check/expected/expected-failures.ts';

/** The checks that are not Raft rules, and the properties that correspond to them. */
const equivalents = [
  { check: 'answers', property: 'linearizable' },
  { check: 'runs-on', property: 'alive' },
] as const;

/** Returns the list with which to check the runs of fuzzing. */
export function expectedInRuns(list: ExpectedFailures): ExpectedFailures {
  const entries = list.entries.map((entry): ExpectedFailure => {
    const { case: name = stepsCaseName, rule, reason } = entry;
    if (name !== stepsCaseName || entry.property !== undefined) return entry;
    const property = equivalents.find(({ check }) => check === rule)?.property;
    return { ...(property === undefined ? { rule } : { property }), reason, flaky: true };
  });
  return { ...list, entries };
}

/** Names a run's failure as one of `steps`, unless the user lists its property or it has no rule. */
export function asStepsFailure(
  failure: ObservedFailure,
  list: ExpectedFailures | undefined,
): ObservedFailure {
  const rule = failure.rule ?? equivalents.find(({ property }) => property === failure.property)?.check;
  if (rule === undefined || (list !== undefined && isListed(list, failure))) return failure;
  return { case: stepsCaseName, rule, seen: failure.seen };
}
