/**
 * First step of the linear-time register check: finds the values that must have been written, and the writer
 * of each.
 */
import { type Actions, at, initialValue, none, outcomeNumbers } from './actions.ts';
import type { Finding } from './finding.ts';

export interface Writers {
  /**
   * For each value, the operation that wrote it, or `none`. A write with an unknown outcome is included only
   * if its value was observed.
   */
  readonly writer: Int32Array;
  /** For each value, an operation that observed it and certainly took effect, or `none`. */
  readonly neededBy: Int32Array;
}

export type WritersResult =
  | Writers
  /** Some value may have been written twice, so the linear-time check does not apply. */
  | { readonly kind: 'unsuited' }
  | { readonly kind: 'finding'; readonly finding: Finding; readonly neededBy: Int32Array };

/**
 * Finds the writer of each observed value. If that writer is a compare-and-set, its expected value counts as
 * observed too. O(n).
 */
export function findWriters(actions: Actions): WritersResult {
  const { outcome, sees, leaves, valueCount } = actions;
  const count = outcome.length;
  // The possible writers of each value form a linked list: `lastWriter` is its head, and `writerBefore` holds
  // the links. `writerBefore` is allocated only if some value has two writers.
  const lastWriter = new Int32Array(valueCount).fill(none);
  let writerBefore: Int32Array | undefined;
  for (let index = 0; index < count; index++) {
    const value = at(leaves, index);
    if (value === none) continue;
    const before = at(lastWriter, value);
    lastWriter[value] = index;
    if (before === none) continue;
    writerBefore ??= new Int32Array(count).fill(none);
    writerBefore[index] = before;
  }
  const oneBefore = (writer: number) => (writerBefore === undefined ? none : at(writerBefore, writer));

  const neededBy = new Int32Array(valueCount).fill(none);
  const pending = new Int32Array(valueCount);
  let pendingCount = 0;
  const need = (operation: number) => {
    const value = at(sees, operation);
    if (value === none || neededBy[value] !== none) return;
    neededBy[value] = operation;
    pending[pendingCount++] = value;
  };
  for (let index = 0; index < count; index++) {
    if (outcome[index] !== outcomeNumbers.ok) continue;
    need(index);
    while (pendingCount > 0) {
      const value = at(pending, --pendingCount);
      if (value === initialValue) continue;
      const sole = at(lastWriter, value);
      if (sole === none) {
        return { kind: 'finding', finding: { kind: 'unwritten', reader: at(neededBy, value) }, neededBy };
      }
      // If an observed value has only one writer, that writer must have taken effect. If it is a
      // compare-and-set, its expected value must then have been written too. Values with several writers are
      // skipped here, and left to the general search.
      if (oneBefore(sole) === none) need(sole);
    }
  }

  // The lists of writers are not needed after this loop, so `lastWriter` is reused to hold the result.
  const writer = lastWriter;
  for (let value = 0; value < valueCount; value++) {
    let only: number = none;
    for (let index = at(lastWriter, value); index !== none; index = oneBefore(index)) {
      if (neededBy[value] === none && outcome[index] !== outcomeNumbers.ok) continue;
      if (value === initialValue || only !== none) return { kind: 'unsuited' };
      only = index;
    }
    writer[value] = only;
  }
  return { writer, neededBy };
}
