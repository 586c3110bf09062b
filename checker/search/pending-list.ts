/** The list of operations with an unknown outcome that the search can linearize next. */
import type { Unknown } from './timeline.ts';

/**
 * An immutable linked list of operations, in call order. Each group of interchangeable operations contributes
 * only its first operation that is not yet linearized. Lists share their tails.
 */
export interface PendingList {
  readonly head: Unknown;
  later: PendingList | undefined;
}

/**
 * Builds the initial list from the first operation of each group of interchangeable operations, in call
 * order.
 */
export function pendingListOf(unknown: readonly Unknown[]): PendingList | undefined {
  return unknown.reduceRight<PendingList | undefined>((later, head) => ({ head, later }), undefined);
}

/**
 * Returns the list without `taken`, which has just been linearized. The next operation that is
 * interchangeable with `taken`, if any, joins the list.
 */
export function without(pendingList: PendingList | undefined, taken: PendingList): PendingList | undefined {
  const before: PendingList = { head: taken.head, later: undefined };
  let last = before;
  const add = (head: Unknown) => (last = last.later = { head, later: undefined });
  let each = pendingList;
  for (; each !== undefined && each !== taken; each = each.later) add(each.head);
  each = taken.later;
  const { next } = taken.head;
  if (next !== undefined) {
    for (; each !== undefined && each.head.operation < next.operation; each = each.later) add(each.head);
    add(next);
  }
  last.later = each;
  return before.later;
}
