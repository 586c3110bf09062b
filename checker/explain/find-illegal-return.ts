/** Finds by binary search the first return at which the history stops being linearizable. */
import type { Model } from '../model.ts';
import { type Operation, withoutEnd } from '../operation.ts';
import type { Allowance } from '../search/budget.ts';
import { hasOrder } from '../search/search.ts';

/**
 * Returns the first operation whose return makes the history non-linearizable. If the search budget runs out,
 * `isFirst` is false, and an earlier return may already have made the history non-linearizable.
 * @param possible the operations on one key, sorted by call time, without failed ones. They must not be
 * linearizable.
 * @param guess the id of an operation to try first. It must not return later than the operation being sought.
 */
export function findIllegalReturn(
  model: Model,
  possible: readonly Operation[],
  allowance: Allowance,
  guess?: number,
): { readonly operation: Operation | undefined; readonly isFirst: boolean } {
  const ends = possible.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.return - b.return);
  const guessed = ends.findIndex(({ id }) => id === guess);
  let legal = Math.max(0, guessed) - 1;
  let illegal = ends.length - 1;
  let index = guessed >= 0 ? guessed : (legal + illegal) >> 1;
  for (; illegal - legal > 1; index = (legal + illegal) >> 1) {
    const position = ends[index]?.return ?? Infinity;
    const kind = hasOrder(
      model,
      prefix(possible, position, (end) => end <= position),
      allowance,
    );
    if (kind === 'undecided') return { operation: ends[illegal], isFirst: false };
    if (kind === 'illegal') illegal = index;
    else legal = index;
  }
  return { operation: ends[illegal], isFirst: true };
}

/**
 * Returns the operations that were invoked up to time `position`. If `isOver` is false for an operation's
 * return time, that operation's response is dropped.
 */
export function prefix(
  possible: readonly Operation[],
  position: number,
  isOver: (end: number) => boolean,
): readonly Operation[] {
  return possible
    .filter(({ call }) => call <= position)
    .map((each) => (each.outcome === 'ok' && !isOver(each.return) ? withoutEnd(each) : each));
}
