/** The violations that the block algorithm can find. `explain.ts` turns them into sentences. */

/** A violation on a register. Operations are given as indices into `Actions`, and values as value numbers. */
export type Finding =
  /** `reader` observed a value that was never written. */
  | { readonly kind: 'unwritten'; readonly reader: number }
  | { readonly kind: 'contradiction'; readonly operation: number }
  /** Two compare-and-sets both replaced the same value. */
  | { readonly kind: 'two swaps'; readonly first: number; readonly second: number }
  /** A cycle of compare-and-sets, each of which observed the value that the previous one wrote. */
  | { readonly kind: 'circle'; readonly swaps: readonly number[] }
  /**
   * The chain of compare-and-sets orders `earlier` before `later`, but `later` returned before `earlier` was
   * invoked.
   */
  | { readonly kind: 'inside'; readonly earlier: number; readonly later: number }
  /**
   * An ordering cycle: each of two blocks must precede the other. A block is identified by its first value.
   */
  | { readonly kind: 'between'; readonly blocks: readonly [number, number] };
