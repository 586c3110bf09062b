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
  /** Ignored unless the outcome is `ok`. */
  readonly return: Float64Array;
  /** 0 `ok`, 1 `info`, 2 `fail`. */
  readonly outcome: Uint8Array;
  /** An index into `keys`. */
  readonly key: Uint32Array;
  readonly keys: readonly string[];
  /** 0 nothing visible, 1 read, 2 write, 3 swap, 4 mismatch, 5 contradiction. */
  readonly action: Uint8Array;
  /** An index into `values`: the value that was read, written or compared with; 0 if there is none. */
  readonly value: Uint32Array;
  /** An index into `values`: the new value of a compare-and-set, even if it did not swap; otherwise 0. */
  readonly swappedTo: Uint32Array;
  /**
   * The value that an unmatched compare-and-set observed, as its index in `values` plus one. 0 if the
   * response did not include it, and for all other operations. A missing column means all zeros.
   */
  readonly seen?: Uint32Array;
  /** The distinct values. The first is the initial value of all registers. */
  readonly values: readonly RegisterValue[];
}
