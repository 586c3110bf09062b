/**
 * The longest prefix of a history that is linearizable. Once a prefix is illegal, so are all longer ones; so
 * there is one return at which the history breaks, and for registers the monitor finds it in one pass, for
 * everything else a bisection.
 */
import { checkRegister } from './blocks/check-blocks.ts';
import { breakingEnd, prefix } from './explain/breaking-end.ts';
import type { Model } from './model.ts';
import { watchHistory } from './monitor/watch-history.ts';
import type { Operation } from './operation.ts';
import type { LongestPrefix, PartitionResult } from './result.ts';
import type { Allowance } from './search/budget.ts';
import { orderOf } from './search/search.ts';

/**
 * @param operations of one key, by call.
 * @returns `undefined` if the verdict is undecided, or the budget did not suffice to find out.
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
  const broken = whereBroken(model, possible, result, allowance);
  if (broken === undefined) return undefined;
  const until = broken.return;
  const before = prefix(possible, until, (end) => end < until);
  const byBlocks = model.register && checkRegister(model.register, before, result.key).result?.order;
  const order = byBlocks ?? orderOf(model, before, allowance);
  return order === undefined ? undefined : { until, completing: broken.id, order };
}

/** The operation at whose return no order was left. */
function whereBroken(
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
  // Values repeat, or some answer does not tell the value found: only a search can decide. It knew the later
  // answers of open operations, so the history breaks at the answer at which it got stuck, or at a later one.
  const { operation, isFirst } = breakingEnd(model, possible, allowance, completing);
  return isFirst ? operation : undefined;
}
