/**
 * Finds the longest linearizable prefix of a history. Every extension of an illegal prefix is illegal, so
 * there is one return at which the history becomes illegal. The monitor finds it in one pass for registers,
 * and a binary search finds it for everything else.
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
 * @param operations the operations on one key, sorted by call time.
 * @returns `undefined` if the verdict is undecided, or the budget ran out.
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

/** Returns the operation at whose return the history became illegal. */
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
  // The monitor does not apply, so a search is needed. The first search knew the later responses of open
  // operations, so the prefix ends at the return where that search failed, or at a later one.
  const { operation, isFirst } = findIllegalReturn(model, possible, allowance, completing);
  return isFirst ? operation : undefined;
}
