/** The violations that the linear-time register check can find. `explain.ts` turns them into sentences. */

/**
 * A violation on a register. Operations are given as indices into `Actions`, and values as indices into
 * `RecordedActions.values`.
 */
export type Finding =
  /** `reader` observed a value that was never written. */
  | { readonly kind: 'unwritten'; readonly reader: number }
  | { readonly kind: 'contradiction'; readonly operation: number }
  /** Two compare-and-sets both replaced the same value. */
  | { readonly kind: 'two swaps'; readonly first: number; readonly second: number }
  /** A cycle of compare-and-sets, each of which observed the value that the previous one wrote. */
  | { readonly kind: 'circle'; readonly swaps: readonly number[] }
  /**
   * The values that the two operations read and wrote show that `earlier` took effect before `later`. Yet
   * `later` returned before `earlier` was invoked.
   */
  | { readonly kind: 'inside'; readonly earlier: number; readonly later: number }
  /**
   * A block is a write, the compare-and-sets that build on that write, and the reads of their values. Here
   * each of two blocks would have to precede the other. `blocks` holds the value of each block's write.
   */
  | { readonly kind: 'between'; readonly blocks: readonly [number, number] };
