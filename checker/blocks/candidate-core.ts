/**
 * Selects a few operations that together demonstrate a violation on a register. `core.ts` then determines for
 * which of them the call and return times matter.
 */
import { at, none, timeAt } from './actions.ts';
import type { Finding } from './finding.ts';
import type { LinkedHistory } from './linked-history.ts';

/** The anomaly, with the operations that its explanation names. */
export type AnomalyDetail =
  /**
   * `reader` observed a value that was never written. `denied` is an operation that tried to write the value
   * but had no effect, or `none` if no operation tried.
   */
  | { readonly kind: 'unwritten'; readonly reader: number; readonly denied: number }
  | Extract<Finding, { kind: 'contradiction' | 'two swaps' | 'circle' }>
  /** `early` depends on the value of `writer`, but returned before `writer` was invoked. */
  | { readonly kind: 'future'; readonly early: number; readonly writer: number }
  /**
   * `stale` observed an old value, although `proof` had already written or read a newer value and returned.
   * `isUnseen` is true if no operation ever observed the value that `proof` wrote. In that case, `missedBy`
   * is a second operation that should have observed the newer value, or `none` if there is no such operation.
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

/**
 * Selects the operations that show that two blocks must each precede the other. (A block is a write, the
 * compare-and-sets that build on it, and the reads of their values.) Each block has an operation that was
 * invoked after one in the other block returned; the later of these two is reported as stale.
 */
export function chooseBetween(history: LinkedHistory, [a, b]: readonly [number, number]): CandidateCore {
  /**
   * Returns the first operation of `block`, in chain order, that was invoked after some operation of the
   * block `other` had returned.
   */
  const firstAfter = (block: number, other: number) => {
    const firstEnd = history.firstEnd(other);
    return history.operationsOf(block).find((operation) => history.call(operation) > firstEnd) ?? none;
  };
  const [inA, inB] = [firstAfter(a, b), firstAfter(b, a)];
  return history.call(inA) >= history.call(inB)
    ? chooseStale(history, inA, inB)
    : chooseStale(history, inB, inA);
}

/**
 * Selects the operations for a violation within one chain of compare-and-sets: `broken` precedes `later` in
 * the chain, but was invoked after `later` returned. The result is two such operations and the
 * compare-and-sets between them.
 */
export function chooseInside(history: LinkedHistory, broken: number, later: number): CandidateCore {
  const block = history.blockOf(history.chainValueOf(later));
  const operations = history.operationsOf(block);
  const isLate = (operation: number) => history.call(operation) > history.end(later);
  // Several operations may precede `later` in the chain although they were invoked after it returned. Pick
  // one that is closest to `later` in the chain. Prefer a value's writer to its readers, so that the
  // explanation has no redundant operation.
  let earlier = broken;
  for (const operation of operations) {
    const isReadOf = (other: number) =>
      history.isRead(operation) && history.chainValueOf(operation) === history.chainValueOf(other);
    // Reads of the same value may come in any order, so other reads of `later`'s value do not precede it.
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
 * Selects the operations that demonstrate a stale read: the operation that observed the old value, and the
 * last earlier operation that proves that the value had been replaced. The bug occurred between these two, so
 * the closer together they are, the more useful the explanation is.
 * @param stale the operation that observed a value that had been replaced before it was invoked.
 * @param renewal an operation in the newer value's block that was invoked after the old value was written. It
 * is used only if no single operation was both invoked after that write and returned before `stale`.
 */
function chooseStale(history: LinkedHistory, stale: number, renewal: number = none): CandidateCore {
  const { nextValue, writer } = history.chains;
  const staleValue = at(history.actions.sees, stale);
  const block = history.blockOf(staleValue);
  const later = new Set<number>();
  for (let value = at(nextValue, staleValue); value !== none; value = at(nextValue, value)) later.add(value);
  const old = history
    .operationsOf(block)
    .filter((each) => each !== stale && !later.has(history.chainValueOf(each)));

  const single = newestProof(history, stale, block, later, old);
  const opening = single ?? renewal;
  const newBlock = history.blockOf(history.chainValueOf(opening));
  const endsBefore = (other: number) => (operation: number) => history.end(operation) < history.call(other);
  const proof = single ?? history.operationsOf(newBlock).find(endsBefore(stale)) ?? none;
  const detail = { kind: 'stale', stale, proof, ...signsOfLoss(history, proof, stale) } as const;
  if (newBlock === block) {
    const candidates = [stale, proof];
    const path = history.pathThrough(block, candidates);
    return { core: [...path.links, ...candidates], support: path.ancestry, candidates, detail };
  }

  // The initial value precedes everything, so no operation is needed to prove that it came first.
  const shown = writer[block] === none ? [] : old.filter(endsBefore(opening));
  const nearest = history.chainValueOf(shown.at(-1) ?? none);
  const mine = [
    stale,
    ...shown.filter((operation) => history.chainValueOf(operation) === nearest).slice(0, 1),
  ];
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
 * Returns the last operation that returned before `stale` was invoked and that, on its own, proves that the
 * value `stale` observed was outdated. Writes and compare-and-sets are preferred to reads.
 * @param oldBlock the block of the old value.
 * @param later the values derived from the old value by compare-and-sets.
 * @param old the operations that wrote or read the old value, or an earlier value in its chain.
 */
function newestProof(
  history: LinkedHistory,
  stale: number,
  oldBlock: number,
  later: ReadonlySet<number>,
  old: readonly number[],
): number | undefined {
  const { actions, chains } = history;
  /** The block of each value (or `none`), and the earliest return time of each block. */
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
    const value = history.chainValueOf(operation);
    const block = at(blockOf, value);
    if (block === none || !(history.end(operation) < history.call(stale))) continue;
    // An operation in another block proves a newer value only if it was invoked after the old value was
    // written, and the old value's block had not already overwritten that other block.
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
 * Looks for evidence that the write `proof` was lost: no operation ever observed its value (`isUnseen`), and
 * a second operation besides `stale` should have observed it (`missedBy`). The second operation is needed
 * because a single response cannot distinguish a stale read from a lost update.
 */
function signsOfLoss(history: LinkedHistory, proof: number, stale: number) {
  const { actions, chains } = history;
  const left = at(actions.leaves, proof);
  const isUnseen = left !== none && chains.firstRead[left] === none && chains.nextValue[left] === none;
  if (!isUnseen) return { isUnseen, missedBy: none };
  // `until` is the earliest time at which another write may have replaced the value that `proof` wrote.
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
