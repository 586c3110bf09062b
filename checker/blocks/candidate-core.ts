/**
 * Selects a few operations that together demonstrate a violation on a register. `core.ts` then determines
 * which of these operations have call and return times that matter to the violation.
 */
import { at, none, timeAt } from './actions.ts';
import type { Finding } from './finding.ts';
import type { LinkedHistory } from './linked-history.ts';

/** The anomaly, with the operations that its explanation names. */
export type AnomalyDetail =
  /**
   * The operation `reader` observed a value that was never written. `denied` is an operation that tried to
   * write the value but had no effect, or `none` if no operation tried.
   */
  | { readonly kind: 'unwritten'; readonly reader: number; readonly denied: number }
  | Extract<Finding, { kind: 'contradiction' | 'two swaps' | 'circle' }>
  /**
   * The operation `early` depends on the value that `writer` wrote, but returned before `writer` was invoked.
   */
  | { readonly kind: 'future'; readonly early: number; readonly writer: number }
  /**
   * A stale read. The fields describe the operations involved:
   * - `stale` observed an old value.
   * - `proof` had already written or read a newer value, and had returned.
   * - `isUnseen` is true if `proof` wrote a value that was never observed.
   * - `missedBy` is a second operation that should have observed that unseen value, or `none`.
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
 * Selects the operations that demonstrate an ordering cycle between two blocks. (A block is a write, the
 * compare-and-sets that build on it, and the reads of their values.) In such a cycle, each block has an
 * operation that was invoked after an operation of the other block returned. Of these two operations, the one
 * invoked later is reported as stale.
 */
export function chooseBetween(history: LinkedHistory, [a, b]: readonly [number, number]): CandidateCore {
  /**
   * Finds an operation of `block` that was invoked after some operation of `other` had returned. A block is a
   * write, the compare-and-sets that build on it, and the reads of their values. If several operations
   * qualify, returns one on the oldest value.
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
 * Selects the operations that demonstrate a violation within one chain of compare-and-sets, such as write(a),
 * cas(a→b), cas(b→c). The values show that `broken` took effect before `later`, yet `broken` was invoked
 * after `later` returned. The result is one such pair of operations, plus the compare-and-sets that link the
 * two.
 */
export function chooseInside(history: LinkedHistory, broken: number, later: number): CandidateCore {
  const block = history.blockOf(history.chainValueOf(later));
  const operations = history.operationsOf(block);
  const isLate = (operation: number) => history.call(operation) > history.end(later);
  // Like `broken`, other operations may be late: they must take effect before `later`, yet were invoked after
  // `later` returned. Pick the late operation that is closest to `later` in the chain of values. Prefer a
  // value's writer to its readers, so that the explanation has no redundant operation.
  let earlier = broken;
  for (const operation of operations) {
    const isReadOf = (other: number) =>
      history.isRead(operation) && history.chainValueOf(operation) === history.chainValueOf(other);
    // Stop at `later`. If `later` is a read, stop at any read of the same value, because those reads may come
    // in any order.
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
 * Selects the operations that demonstrate a stale read. One is `stale`. Another proves that the old value was
 * replaced before `stale` was invoked. If several operations prove this, the most recent is chosen, because
 * it best narrows down when the bug occurred.
 * @param stale the operation that observed the old value.
 * @param renewal a fallback, for when no single operation is such a proof. It wrote or read a newer value,
 * and was invoked after the old value was written.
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

  // Collect the operations that show that the old value came before the new one. The initial value needs
  // none, since it precedes everything.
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
 * Finds a single operation that proves that `stale` observed an old value. Such an operation wrote or read a
 * newer value, and returned before `stale` was invoked. If there are several, writes and compare-and-sets are
 * preferred to reads. Among those, the one that returned last is chosen.
 * @param oldBlock the first value of the chain of compare-and-sets that led to the old value.
 * @param later the values that compare-and-sets derived from the old value.
 * @param old the operations that wrote or read the old value, or an earlier value of its chain.
 */
function newestProof(
  history: LinkedHistory,
  stale: number,
  oldBlock: number,
  later: ReadonlySet<number>,
  old: readonly number[],
): number | undefined {
  const { actions, chains } = history;
  /**
   * A block is a write, the compare-and-sets that build on it, and the reads of their values. `blockOf` maps
   * each value to its block, and `firstEnd` maps each block to the earliest return of its operations.
   */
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
    // Decide whether this operation's value is newer than the old value. If compare-and-sets link the two
    // values (same block), the newer value is the one derived from the other. Otherwise real time decides.
    // This operation must have been invoked after the old value was written, and no operation of its block
    // may have returned before an operation in `old` was invoked.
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
 * Looks for evidence that the write `proof` was lost. In the result, `isUnseen` is true if no operation
 * observed the written value. `stale` should have observed it, and `missedBy` is a second operation that
 * should have. One such operation is not enough, because it could be just a stale read.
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
