/** The list of pending operations that the search may linearize next. */
import type { Unknown } from './timeline.ts';

/** A linked list with the first remaining operation of each class, in call order. Lists share their tails. */
export interface PendingList {
  readonly head: Unknown;
  later: PendingList | undefined;
}

/** @param unknown the first pending operation of each class, in call order. */
export function pendingListOf(unknown: readonly Unknown[]): PendingList | undefined {
  return unknown.reduceRight<PendingList | undefined>((later, head) => ({ head, later }), undefined);
}

/**
 * Returns the list after `taken` is linearized: it is replaced by the next operation of its class, if any.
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
