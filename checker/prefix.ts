/**
 * Finds the longest linearizable prefix of a history. Every extension of an illegal prefix is illegal, so
 * there is a single return event at which the history becomes illegal. For registers, the online monitor
 * finds that event in one pass. For other models, a binary search finds it.
 */
import { checkRegister } from './blocks/check-blocks.ts';
import { findIllegalReturn, prefix } from './explain/find-illegal-return.ts';
import type { Model } from './model.ts';
import { watchHistory } from './monitor/watch-history.ts';
import type { Operation } from './operation.ts';
import type { LongestPrefix, PartitionResult } from './result.ts';
import type { Allowance } from './search/budget.ts';
import { orderOf } from './search/search.ts';

/**
 * Returns the longest linearizable prefix of one key's history, or `undefined` if the verdict is undecided or
 * the budget ran out.
 * @param operations the operations on the key, sorted by call time.
 */
export function longestPrefix(
  model: Model,
  operations: readonly Operation[],
  result: PartitionResult,
  allowance: Allowance,
): LongestPrefix | undefined {
  if (result.verdict === 'undecided') return undefined;
  if (result.verdict === 'linearizable') {
    return { until: Infinity, completing: undefined, order: result.order ?? [] };
  }
  const possible = operations.filter(({ outcome }) => outcome !== 'fail');
  const broken = findFirstIllegal(model, possible, result, allowance);
  if (broken === undefined) return undefined;
  const until = broken.return;
  const before = prefix(possible, until, (end) => end < until);
  const byBlocks = model.register && checkRegister(model.register, before, result.key).result?.order;
  const order = byBlocks ?? orderOf(model, before, allowance);
  return order === undefined ? undefined : { until, completing: broken.id, order };
}

/** Returns the first operation whose response makes the history non-linearizable. */
function findFirstIllegal(
  model: Model,
  possible: readonly Operation[],
  { completing }: PartitionResult,
  allowance: Allowance,
): Operation | undefined {
  if (model.register !== undefined) {
    for (const report of watchHistory(model, possible)) {
      if (report.verdict === 'illegal') return possible.find(({ id }) => id === report.completing);
      if (report.verdict === 'undecided') break;
    }
  }
  // The monitor does not apply, so use binary search. Start at `completing`, the operation at which the main
  // search got stuck. The prefix ends there or later: the main search can get stuck early, because it knows
  // in advance what each open operation will return.
  const { operation, isFirst } = findIllegalReturn(model, possible, allowance, completing);
  return isFirst ? operation : undefined;
}
