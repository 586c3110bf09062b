/**
 * Partitions a history by key. Linearizability is local (Herlihy and Wing 1990): a history is linearizable
 * iff its subhistory on each object is. Horn and Kroening call this P-compositionality. Partitioning keeps
 * searches short, since their cost grows exponentially with the number of concurrent operations.
 */
import type { Model } from './model.ts';
import { type Operation, sortedByCall } from './operation.ts';
import type { CheckResult, PartitionResult, Verdict } from './result.ts';
import { validateOperations } from './validate.ts';

/** The operations on one key, sorted by call time. */
export type Partition = readonly [key: string, operations: readonly Operation[]];

/**
 * Splits a history by key, in order of each key's first call. If there is only one key and the operations are
 * already sorted, the given array is reused.
 * @throws HistoryError if the history is invalid for this model.
 */
export function splitByKey(model: Model, operations: readonly Operation[]): readonly Partition[] {
  const { name, partition: keyOf } = model;
  // For a register model, skip the check for unsupported operations, which saves 10% of the time. Such
  // operations are rejected later, when they are converted to register actions.
  const { isByCall, onlyKey } = validateOperations(
    model.register === undefined || keyOf === undefined ? model : { name, partition: keyOf },
    operations,
  );
  const byCall = isByCall ? operations : sortedByCall(operations);
  if (onlyKey !== undefined || keyOf === undefined) return [[onlyKey ?? '', byCall]];
  return [...Map.groupBy(byCall, ({ input }) => keyOf(input))];
}

/** Combines the verdicts: illegal if any partition is illegal, otherwise undecided if any is undecided. */
export function combineResults<Result extends PartitionResult>(
  partitions: readonly Result[],
): CheckResult & { readonly partitions: readonly Result[] } {
  const has = (verdict: Verdict) => partitions.some((each) => each.verdict === verdict);
  if (has('illegal')) return { verdict: 'illegal', partitions };
  if (!has('undecided')) return { verdict: 'linearizable', partitions };
  const reasons = partitions.flatMap(({ key, reason }) =>
    reason === undefined ? [] : key === '' ? reason : `key ${key}: ${reason}`,
  );
  return { verdict: 'undecided', reason: reasons.join('; '), partitions };
}
