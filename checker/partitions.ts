/**
 * A history key by key. Linearizability is local (Herlihy and Wing 1990): a history is linearizable iff the
 * operations on each object are, by themselves. Horn and Kroening call it P-compositionality; it keeps
 * searches short, since their cost grows fastest with the number of operations open at once.
 */
import { groupBy } from './group-by.ts';
import type { Model } from './model.ts';
import { type Operation, sortedByCall } from './operation.ts';
import type { CheckResult, PartitionResult, Verdict } from './result.ts';
import { validateOperations } from './validate.ts';

/** The operations on one key, by call. */
export type Partition = readonly [key: string, operations: readonly Operation[]];

/**
 * Splits a history by key, in the order of the first calls. If all operations have one key and are sorted by call, the given
 * array is returned as it is.
 * @throws HistoryError if the operations are no history of the model's.
 */
export function splitByKey(model: Model, operations: readonly Operation[]): readonly Partition[] {
  const { name, partition: keyOf } = model;
  // A register's view refuses unknown operations itself: to look for them here too would cost a tenth of the
  // time.
  const { isByCall, onlyKey } = validateOperations(
    model.register === undefined || keyOf === undefined ? model : { name, partition: keyOf },
    operations,
  );
  const byCall = isByCall ? operations : sortedByCall(operations);
  if (onlyKey !== undefined || keyOf === undefined) return [[onlyKey ?? '', byCall]];
  return [...groupBy(byCall, ({ input }) => keyOf(input))];
}

/** The verdict on the whole: illegal if any partition is, else undecided if any is. */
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
