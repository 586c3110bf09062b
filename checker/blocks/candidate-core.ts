/** Chooses the operations that may show a violation, before it is known which of their times matter. */
import { at, none, timeAt } from './actions.ts';
import type { Finding } from './finding.ts';
import type { LinkedHistory } from './linked-history.ts';

/** The anomaly, with the operations that its explanation names. */
export type AnomalyDetail =
  /** `denied` would have left the value that `reader` saw, and was refused; `none` if there is none. */
  | { readonly kind: 'unwritten'; readonly reader: number; readonly denied: number }
  | Extract<Finding, { kind: 'contradiction' | 'two swaps' | 'circle' }>
  /** `early` ended before `writer`, on whose value it builds, began. */
  | { readonly kind: 'future'; readonly early: number; readonly writer: number }
  /**
   * `stale` saw an old value although `proof` had ended, which left or saw a newer one. `isUnseen` if no
   * operation ever saw the value that `proof` left; then `missedBy` is another operation that looked when it
   * had to be there, or `none`.
   */
  | {
      readonly kind: 'stale';
      readonly stale: number;
      readonly proof: number;
      readonly isUnseen: boolean;
      readonly missedBy: number;
    };

export interface CandidateCore {
  readonly core: readonly number[];
  readonly support: readonly number[];
  readonly candidates: readonly number[];
  readonly detail: AnomalyDetail;
}

/** Two blocks must precede each other: the one with the latest call is the old one. */
export function chooseBetween(history: LinkedHistory, [a, b]: readonly [number, number]): CandidateCore {
  /** The first operation of `block`, as the chain goes, that began after one of `other` had ended. */
  const firstAfter = (block: number, other: number) => {
    const firstEnd = history.firstEnd(other);
    return history.operationsOf(block).find((operation) => history.call(operation) > firstEnd) ?? none;
  };
  const [inA, inB] = [firstAfter(a, b), firstAfter(b, a)];
  return history.call(inA) >= history.call(inB)
    ? chooseStale(history, inA, inB)
    : chooseStale(history, inB, inA);
}

/** An order is broken inside one block: the core is two operations and the chain between them. */
export function chooseInside(history: LinkedHistory, broken: number, later: number): CandidateCore {
  const block = history.blockOf(history.standsAt(later));
  const operations = history.operationsOf(block);
  const isLate = (operation: number) => history.call(operation) > history.end(later);
  // Of the operations that precede `later` in the chain and began after it ended, one of the value nearest to
  // it; of that value its writer if possible, so that nothing else in the core says the same.
  let earlier = broken;
  for (const operation of operations) {
    const isReadOf = (other: number) =>
      history.isRead(operation) && history.standsAt(operation) === history.standsAt(other);
    // Reads of one value are in no order: only its writer stands before `later` there.
    if (operation === later || isReadOf(later)) break;
    if (isLate(operation) && !isReadOf(earlier)) earlier = operation;
  }
  const isLateRead = (operation: number) => history.isRead(operation) && isLate(operation);
  if (isLateRead(earlier)) return chooseStale(history, operations.find(isLateRead) ?? earlier);
  const path = history.pathThrough(block, [earlier, later]);
  return {
    core: [...path.links, earlier, later],
    support: path.ancestry,
    candidates: [earlier, later],
    detail: { kind: 'future', early: later, writer: earlier },
  };
}

/**
 * An old value came back: the core is the operation that saw it, and of all operations that prove it old the one
 * that ended last before. The mistake lies between those two, so the closer they are, the better.
 * @param stale saw a value that had been replaced before it began.
 * @param renewal of the block that replaced it, an operation that began after the old value had been in
 * place. It is needed only if no single operation began after that and ended before `stale`.
 */
function chooseStale(history: LinkedHistory, stale: number, renewal: number = none): CandidateCore {
  const { nextValue, writer } = history.chains;
  const staleValue = at(history.actions.sees, stale);
  const block = history.blockOf(staleValue);
  const later = new Set<number>();
  for (let value = at(nextValue, staleValue); value !== none; value = at(nextValue, value)) later.add(value);
  const old = history
    .operationsOf(block)
    .filter((each) => each !== stale && !later.has(history.standsAt(each)));

  const single = newestProof(history, stale, block, later, old);
  const opening = single ?? renewal;
  const newBlock = history.blockOf(history.standsAt(opening));
  const endsBefore = (other: number) => (operation: number) => history.end(operation) < history.call(other);
  const proof = single ?? history.operationsOf(newBlock).find(endsBefore(stale)) ?? none;
  const detail = { kind: 'stale', stale, proof, ...signsOfLoss(history, proof, stale) } as const;
  if (newBlock === block) {
    const candidates = [stale, proof];
    const path = history.pathThrough(block, candidates);
    return { core: [...path.links, ...candidates], support: path.ancestry, candidates, detail };
  }

  // The initial value always comes first, so no operation has to show that.
  const shown = writer[block] === none ? [] : old.filter(endsBefore(opening));
  const nearest = history.standsAt(shown.at(-1) ?? none);
  const mine = [stale, ...shown.filter((operation) => history.standsAt(operation) === nearest).slice(0, 1)];
  const theirs = [proof, opening];
  const oldPath = history.pathThrough(block, mine);
  const newPath = history.pathThrough(newBlock, theirs);
  return {
    core: [...oldPath.links, ...newPath.links, ...mine, ...theirs],
    support: [...oldPath.ancestry, ...newPath.ancestry],
    candidates: [...mine, ...theirs],
    detail,
  };
}

/**
 * Of the operations that ended before `stale` began and prove by themselves that its value was old, the one
 * that ended last; a change, if one does, and else a read.
 * @param oldBlock has the old value, and `later` are the values that were made from it.
 * @param old the operations that show the old value in place: those on it, or on a value that it was made from.
 */
function newestProof(
  history: LinkedHistory,
  stale: number,
  oldBlock: number,
  later: ReadonlySet<number>,
  old: readonly number[],
): number | undefined {
  const { actions, chains } = history;
  /** By value its block, or `none`; and by block its first end. */
  const blockOf = new Int32Array(actions.valueCount).fill(none);
  const firstEnd = new Float64Array(actions.valueCount);
  for (const block of chains.firstValues) {
    for (let value = block; value !== none; value = at(chains.nextValue, value)) blockOf[value] = block;
    firstEnd[block] = history.firstEnd(block);
  }
  const atFirst = chains.writer[oldBlock] === none ? -Infinity : Infinity;
  const oldEnd = old.reduce((least, operation) => Math.min(least, history.end(operation)), atFirst);
  const isOld = new Set(old);
  let latestOldCall = -Infinity;
  let found: number | undefined;
  for (let operation = 0; operation < actions.call.length; operation++) {
    if (isOld.has(operation)) latestOldCall = history.call(operation);
    const value = history.standsAt(operation);
    const block = at(blockOf, value);
    if (block === none || !(history.end(operation) < history.call(stale))) continue;
    // An operation of another block must have begun after the old value was in place; if its block had been
    // replaced by then, it is no newer.
    const isNewer =
      block === oldBlock
        ? later.has(value)
        : history.call(operation) > oldEnd && timeAt(firstEnd, block) >= latestOldCall;
    if (!isNewer) continue;
    const isChange = !history.isRead(operation);
    const foundChange = found !== undefined && !history.isRead(found);
    const endedLater = found === undefined || history.end(operation) > history.end(found);
    if (isChange === foundChange ? endedLater : isChange) found = operation;
  }
  return found;
}

/**
 * Whether the value that `proof` left was never seen, and if so, an operation besides `stale` that looked
 * when it had to be there. A single answer does not tell a stale read from a lost update.
 */
function signsOfLoss(history: LinkedHistory, proof: number, stale: number) {
  const { actions, chains } = history;
  const left = at(actions.leaves, proof);
  const isUnseen = left !== none && chains.firstRead[left] === none && chains.nextValue[left] === none;
  if (!isUnseen) return { isUnseen, missedBy: none };
  // From here on another change may have replaced it.
  let until = Infinity;
  for (let operation = 0; operation < actions.call.length; operation++) {
    if (operation === proof || history.isRead(operation)) continue;
    if (history.end(operation) >= history.call(proof)) until = Math.min(until, history.call(operation));
  }
  const missedBy = actions.call.findIndex(
    (began, operation) =>
      operation !== stale &&
      at(actions.sees, operation) !== none &&
      began > history.end(proof) &&
      history.end(operation) < until,
  );
  return { isUnseen, missedBy };
}
