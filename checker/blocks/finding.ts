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
   * Two blocks must each precede the other, which is impossible. A block is a write, the compare-and-sets
   * that build on it, and the reads of their values. It is identified by the value of its write.
   */
  | { readonly kind: 'between'; readonly blocks: readonly [number, number] };
