/**
 * Links the values of a register into chains. For example, write(a), cas(a→b) and cas(b→c) form the chain a,
 * b, c. All operations that wrote or read the values of one chain form a block.
 */
import { type Actions, at, initialValue, none } from './actions.ts';
import type { Finding } from './finding.ts';
import type { Writers } from './writers.ts';

export interface Chains extends Writers {
  /** For each value `v`, the new value of the compare-and-set that replaced `v`, or `none`. */
  readonly nextValue: Int32Array;
  /**
   * The reads of each value, as a linked list: `firstRead` maps a value to its first read, and `nextRead`
   * maps a read to the next read of the same value.
   */
  readonly firstRead: Int32Array;
  readonly nextRead: Int32Array;
  /** The values that start a chain: the initial value, and every value written by a plain write. */
  readonly firstValues: Int32Array;
}

/** Builds the chains: each compare-and-set links its old value to its new value. O(n). */
export function linkChains(actions: Actions, writers: Writers): Chains | Finding {
  const { sees, leaves, valueCount } = actions;
  const { writer } = writers;
  const nextValue = new Int32Array(valueCount).fill(none);
  const firstValues = new Int32Array(valueCount);
  let blockCount = 1;
  firstValues[0] = initialValue;
  for (let value = 0; value < valueCount; value++) {
    const operation = at(writer, value);
    if (operation === none) continue;
    const from = at(sees, operation);
    if (from === none) {
      firstValues[blockCount++] = value;
      continue;
    }
    const other = at(nextValue, from);
    if (other !== none) return { kind: 'two swaps', first: at(writer, other), second: operation };
    nextValue[from] = value;
  }

  const firstRead = new Int32Array(valueCount).fill(none);
  const nextRead = new Int32Array(sees.length).fill(none);
  for (let index = sees.length - 1; index >= 0; index--) {
    const value = at(sees, index);
    if (value === none || at(leaves, index) !== none) continue;
    nextRead[index] = at(firstRead, value);
    firstRead[value] = index;
  }
  const chains = {
    ...writers,
    nextValue,
    firstRead,
    nextRead,
    firstValues: firstValues.subarray(0, blockCount),
  };
  return findCircle(actions, chains) ?? chains;
}

/**
 * Finds compare-and-sets that depend on each other in a cycle. Each value has at most one predecessor and one
 * successor, so a written value that is not reachable from the start of any chain must lie on a cycle.
 */
function findCircle(actions: Actions, chains: Chains): Finding | undefined {
  const { writer, nextValue, firstValues } = chains;
  const reached = new Uint8Array(nextValue.length);
  for (let block = 0; block < firstValues.length; block++) {
    for (let value = at(firstValues, block); value !== none; value = at(nextValue, value)) reached[value] = 1;
  }
  let start = 0;
  while (start < reached.length && (reached[start] === 1 || writer[start] === none)) start++;
  if (start === reached.length) return undefined;
  const swaps: number[] = [];
  let value = start;
  do {
    swaps.push(at(writer, value));
    value = at(actions.sees, at(writer, value));
  } while (value !== start);
  return { kind: 'circle', swaps: swaps.reverse() };
}

/**
 * Visits the operations on one chain of values, such as a, b, c for write(a), cas(a→b), cas(b→c). For each
 * value from `firstValue` on, visits its writer and then its reads.
 */
export function walkBlock(chains: Chains, firstValue: number, visit: (operation: number) => void): void {
  for (let value = firstValue; value !== none; value = at(chains.nextValue, value)) {
    const operation = at(chains.writer, value);
    if (operation !== none) visit(operation);
    for (let read = at(chains.firstRead, value); read !== none; read = at(chains.nextRead, read)) visit(read);
  }
}
