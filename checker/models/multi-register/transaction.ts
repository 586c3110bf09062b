/** The input and output types of multi-register transactions. */
import type { RegisterValue } from '../../blocks/register-view.ts';

/**
 * One read (`r`) or write (`w`) within a transaction, as in Jepsen. In a transaction's output, each read
 * includes the value that it saw.
 */
export type MicroOperation<Value extends RegisterValue> = readonly [
  f: 'r' | 'w',
  key: string,
  value: Value | null,
];

export interface MultiRegisterInput<Value extends RegisterValue> {
  readonly f: 'txn';
  readonly value: readonly MicroOperation<Value>[];
}

/** The micro-operations of the input, in the same order, with the values that were read. */
export interface MultiRegisterOutput<Value extends RegisterValue> {
  readonly value: readonly MicroOperation<Value>[];
}
