/** Finds, by bisection, the first return up to which the history has no order. */
import type { Model } from '../model.ts';
import { type Operation, withoutEnd } from '../operation.ts';
import type { Allowance } from '../search/budget.ts';
import { hasOrder } from '../search/search.ts';

/**
 * @param possible the operations of an illegal key, by call, without refused ones.
 * @param guess the id of an operation that ended no later than the breaking one; it is tried first.
 * @returns an operation up to whose return the history has no order; it is the first such, unless the allowance ended.
 */
export function breakingEnd(
  model: Model,
  possible: readonly Operation[],
  allowance: Allowance,
  guess?: number,
): { readonly operation: Operation | undefined; readonly isFirst: boolean } {
  const ends = possible.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.return - b.return);
  const guessed = ends.findIndex(({ id }) => id === guess);
  let legal = Math.max(0, guessed) - 1;
  let illegal = ends.length - 1;
  let place = guessed >= 0 ? guessed : (legal + illegal) >> 1;
  for (; illegal - legal > 1; place = (legal + illegal) >> 1) {
    const position = ends[place]?.return ?? Infinity;
    const kind = hasOrder(
      model,
      prefix(possible, position, (end) => end <= position),
      allowance,
    );
    if (kind === 'undecided') return { operation: ends[illegal], isFirst: false };
    if (kind === 'illegal') illegal = place;
    else legal = place;
  }
  return { operation: ends[illegal], isFirst: true };
}

/** The operations called by `position`, open unless `isOver` accepts their return. */
export function prefix(
  possible: readonly Operation[],
  position: number,
  isOver: (end: number) => boolean,
): readonly Operation[] {
  return possible
    .filter(({ call }) => call <= position)
    .map((each) => (each.outcome === 'ok' && !isOver(each.return) ? withoutEnd(each) : each));
}
