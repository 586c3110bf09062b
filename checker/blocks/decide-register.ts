/**
 * Checks a register in O(n), provided that every value is written at most once. This extends the algorithm of
 * Gibbons and Korach (1997) to compare-and-sets.
 *
 * The operations are grouped into blocks. A block consists of a write, the chain of compare-and-sets that
 * starts from the written value, and all reads of the chain's values. An overwritten value never reappears,
 * so a block is contiguous in every linearization. The history is therefore linearizable iff each block can
 * be ordered internally, and no two blocks form an ordering cycle. `docs/theorem.md` has the proof.
 */
import { type Actions, at, none, timeAt } from './actions.ts';
import { type Chains, linkChains, walkBlock } from './chains.ts';
import type { Finding } from './finding.ts';
import { findWriters } from './writers.ts';

export type BlocksResult =
  /** A linearization, as operation indices. */
  | { readonly kind: 'ordered'; readonly order: Int32Array }
  /** A violation, with the data structures that the algorithm had built so far. */
  | {
      readonly kind: 'finding';
      readonly finding: Finding;
      readonly neededBy: Int32Array;
      readonly chains?: Chains;
    }
  /**
   * The algorithm does not apply. Either a value is written twice, or a compare-and-set returned "not
   * swapped" without reporting the register's value.
   */
  | { readonly kind: 'unsuited' };

export function decideBlocks(actions: Actions): BlocksResult {
  if (actions.contradiction !== none) {
    const finding = { kind: 'contradiction', operation: actions.contradiction } as const;
    return { kind: 'finding', finding, neededBy: new Int32Array() };
  }
  const writers = findWriters(actions);
  if ('kind' in writers) return writers;
  const { neededBy } = writers;
  const chains = linkChains(actions, writers);
  if ('kind' in chains) return { kind: 'finding', finding: chains, neededBy };
  const bounds = boundBlocks(actions, chains);
  if ('kind' in bounds) return { kind: 'finding', finding: bounds, neededBy, chains };
  const order = orderBlocks(chains, bounds);
  if ('kind' in order) return { kind: 'finding', finding: order, neededBy, chains };
  if (actions.misses !== undefined) return { kind: 'unsuited' };

  const operations = new Int32Array(actions.outcome.length);
  let count = 0;
  const visit = (operation: number) => {
    operations[count++] = operation;
  };
  for (let index = 0; index < order.length; index++) walkBlock(chains, at(order, index), visit);
  return { kind: 'ordered', order: operations.subarray(0, count) };
}

/**
 * The earliest return and the latest call in each block (a write, the compare-and-sets that build on it, and
 * the reads of their values). A block is identified by the value of its write.
 */
interface Bounds {
  readonly earliestEnd: Float64Array;
  readonly latestCall: Float64Array;
  /**
   * For each operation, its block if the operation has the latest call in that block, and otherwise `none`.
   * Scanning this array therefore yields the blocks sorted by their latest call.
   */
  readonly lastOf: Int32Array;
}

/**
 * Computes the earliest return and the latest call of each block (a write, the compare-and-sets that build on
 * it, and the reads of their values). Returns a violation instead if a block contradicts real time: the
 * values show that A took effect before B, but B returned before A was invoked.
 */
function boundBlocks(actions: Actions, chains: Chains): Bounds | Finding {
  const { call, end } = actions;
  const { writer, nextValue, firstRead, nextRead, firstValues } = chains;
  const earliestEnd = new Float64Array(nextValue.length).fill(Infinity);
  const latestCall = new Float64Array(nextValue.length).fill(-Infinity);
  const lastOf = new Int32Array(call.length).fill(none);
  // The initial value was written before all operations.
  earliestEnd[0] = -Infinity;
  for (let block = 0; block < firstValues.length; block++) {
    const first = at(firstValues, block);
    let firstEnd = timeAt(earliestEnd, first);
    let last = none;
    let lastCall = -Infinity;
    for (let value = first; value !== none; value = at(nextValue, value)) {
      const left = at(writer, value);
      if (left !== none) {
        if (timeAt(end, left) < lastCall) return { kind: 'inside', earlier: last, later: left };
        if (timeAt(call, left) > lastCall) lastCall = timeAt(call, (last = left));
        firstEnd = Math.min(firstEnd, timeAt(end, left));
      }
      // The reads of a value must come after its write, but may come in any order among themselves.
      const callBefore = lastCall;
      const lastBefore = last;
      for (let read = at(firstRead, value); read !== none; read = at(nextRead, read)) {
        if (timeAt(end, read) < callBefore) return { kind: 'inside', earlier: lastBefore, later: read };
        if (timeAt(call, read) > lastCall) lastCall = timeAt(call, (last = read));
        firstEnd = Math.min(firstEnd, timeAt(end, read));
      }
    }
    earliestEnd[first] = firstEnd;
    latestCall[first] = lastCall;
    if (last !== none) lastOf[last] = first;
  }
  return { earliestEnd, latestCall, lastOf };
}

/**
 * Orders the blocks, or finds two blocks that must each precede the other. A block is a write, the
 * compare-and-sets that build on it, and the reads of their values.
 *
 * A block is "forward" if one of its operations returned before another was invoked. A forward block occupies
 * the register from its earliest return to its latest call. Any other block can take effect in a single
 * instant, but not while a forward block occupies the register.
 */
function orderBlocks(chains: Chains, bounds: Bounds): Int32Array | Finding {
  const { earliestEnd, latestCall, lastOf } = bounds;
  const isForward = (block: number) => timeAt(earliestEnd, block) < timeAt(latestCall, block);
  const byLatestCall = new Int32Array(chains.firstValues.length);
  const forward = new Int32Array(byLatestCall.length);
  let blockCount = 0;
  let forwardCount = 0;
  for (let index = 0; index < lastOf.length; index++) {
    const block = at(lastOf, index);
    if (block === none) continue;
    byLatestCall[blockCount++] = block;
    if (isForward(block)) forward[forwardCount++] = block;
  }
  const order = new Int32Array(blockCount);
  let ordered = 0;
  const waiting: number[] = [];
  let ahead = 0;
  for (let index = 0; index < blockCount; index++) {
    const block = at(byLatestCall, index);
    const next = ahead < forwardCount ? at(forward, ahead) : none;
    if (block === next) {
      const before = ahead > 0 ? at(forward, ahead - 1) : none;
      if (before !== none && timeAt(earliestEnd, block) < timeAt(latestCall, before)) {
        return { kind: 'between', blocks: [before, block] };
      }
      order[ordered++] = block;
      for (const late of waiting) order[ordered++] = late;
      waiting.length = 0;
      ahead++;
    } else if (next === none || timeAt(latestCall, block) <= timeAt(earliestEnd, next)) {
      order[ordered++] = block;
    } else {
      // The block `next` had already begun to take effect when this block's last operation was invoked.
      // Blocks cannot interleave, so this whole block must be linearized after `next`.
      if (timeAt(earliestEnd, block) < timeAt(latestCall, next))
        return { kind: 'between', blocks: [next, block] };
      waiting.push(block);
    }
  }
  return order;
}
