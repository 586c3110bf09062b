/** A register history in columnar form: one typed array per field instead of one object per operation. */
import type { RegisterAction, RegisterValue } from '../blocks/register-view.ts';
import type { Outcome } from '../operation.ts';

/** The meaning of the numbers in `outcome`. */
export const outcomes: readonly Outcome[] = ['ok', 'info', 'fail'];
/** The meaning of the numbers in `action`. */
export const actions: readonly RegisterAction['does'][] = [
  'nothing',
  'read',
  'write',
  'swap',
  'mismatch',
  'contradict',
];

/** Row `i` of all columns is one operation. Rows may be in any order. */
export interface RegisterColumns {
  readonly id: Float64Array;
  readonly process: Float64Array;
  readonly call: Float64Array;
  /** The return time. It is ignored unless the outcome is `ok`. */
  readonly return: Float64Array;
  /** An index into `outcomes`: 0 for `ok`, 1 for `info`, 2 for `fail`. */
  readonly outcome: Uint8Array;
  /** An index into `keys`. */
  readonly key: Uint32Array;
  readonly keys: readonly string[];
  /**
   * What the operation did, as an index into `actions`: 0 nothing visible, 1 read, 2 write, 3 compare-and-set
   * that swapped, 4 compare-and-set that did not match, 5 compare-and-set that matched but did not swap.
   */
  readonly action: Uint8Array;
  /** An index into `values`: the value that was read, written or compared with; 0 if there is none. */
  readonly value: Uint32Array;
  /** An index into `values`: the new value of a compare-and-set, even if it did not swap; otherwise 0. */
  readonly swappedTo: Uint32Array;
  /**
   * The register value that a compare-and-set reported when it did not swap. The entry is 1 plus an index
   * into `values`, or 0 if no such value was reported. A missing column counts as all zeros.
   */
  readonly seen?: Uint32Array;
  /** The distinct values. The first is the initial value of all registers. */
  readonly values: readonly RegisterValue[];
}
