/** The list of operations with an unknown outcome that the search can linearize next. */
import type { Unknown } from './timeline.ts';

/**
 * An immutable linked list of operations with an unknown outcome, in call order. If several such operations
 * have the same effect, such as two writes of 1, only the first that is not yet linearized is listed. Lists
 * share their tails.
 */
export interface PendingList {
  readonly head: Unknown;
  later: PendingList | undefined;
}

/**
 * Builds the initial list. `unknown` must be in call order, and hold only the first of any operations that
 * have the same effect.
 */
export function pendingListOf(unknown: readonly Unknown[]): PendingList | undefined {
  return unknown.reduceRight<PendingList | undefined>((later, head) => ({ head, later }), undefined);
}

/**
 * Returns the list without `taken`, which has just been linearized. Operations with the same effect are
 * listed one at a time, in call order. So the next operation with the effect of `taken` is added, if there is
 * one.
 */
export function without(pendingList: PendingList | undefined, taken: Unknown): PendingList | undefined {
  const before: PendingList = { head: taken, later: undefined };
  let last = before;
  const add = (head: Unknown) => (last = last.later = { head, later: undefined });
  let each = pendingList;
  for (; each !== undefined && each.head !== taken; each = each.later) add(each.head);
  each = each?.later;
  const { next } = taken;
  if (next !== undefined) {
    for (; each !== undefined && each.head.operation < next.operation; each = each.later) add(each.head);
    add(next);
  }
  last.later = each;
  return before.later;
}
