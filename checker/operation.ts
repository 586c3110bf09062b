/** Defines the operations of a history, and the error that an invalid history causes. */

/**
 * The outcome of an operation, as in Jepsen. `ok`: it took effect and returned a response. `info`: unknown;
 * the operation is pending, and may take effect at any time after its call, or never. `fail`: it certainly
 * had no effect.
 */
export type Outcome = 'ok' | 'info' | 'fail';

export interface Operation<Input = unknown, Output = unknown> {
  /** Unique within the history. Results refer to operations by this id. */
  readonly id: number;
  /**
   * The client, thread or connection that ran the operation. Used in explanations; does not affect the
   * verdict.
   */
  readonly process: number;
  readonly input: Input;
  /** The response; `undefined` unless the outcome is `ok`. */
  readonly output: Output | undefined;
  /**
   * The call time: a timestamp, or the index of the call event in the recording. An operation precedes
   * another iff its `return` is less than the other's `call`. If the two are equal, the operations are
   * concurrent.
   */
  readonly call: number;
  /**
   * The return time, at or after `call`; `Infinity` if it never returned. Ignored unless the outcome is `ok`.
   */
  readonly return: number;
  readonly outcome: Outcome;
}

/**
 * Returns the latest time at which an operation can take effect. Only `ok` operations have a finite deadline.
 */
export function deadline(operation: Operation): number {
  return operation.outcome === 'ok' ? operation.return : Infinity;
}

/** Creates an operation that has been invoked and has not returned. */
export function openOperation<Input>(
  id: number,
  process: number,
  input: Input,
  call: number,
): Operation<Input, never> {
  return { id, process, input, output: undefined, call, return: Infinity, outcome: 'info' };
}

/**
 * Returns a completed copy of an operation. It lists the fields instead of using object spread, which would
 * use more memory in histories with millions of operations.
 */
export function withEnd<Input, Output>(
  { id, process, input, call }: Operation<Input>,
  outcome: Outcome,
  output: Output | undefined,
  end: number,
): Operation<Input, Output> {
  return { id, process, input, output, call, return: end, outcome };
}

/**
 * Returns the operation without its response, so that it may take effect at any time after its call, or
 * never.
 */
export function withoutEnd<Input, Output>(operation: Operation<Input, Output>): Operation<Input, Output> {
  return { ...operation, outcome: 'info', output: undefined, return: Infinity };
}

export type HistoryErrorCode =
  | 'bad-position'
  | 'repeated-id'
  | 'bad-outcome'
  | 'bad-output'
  | 'bad-input'
  | 'bad-format';

/** The history is malformed, and the caller must fix it. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  readonly code: HistoryErrorCode;

  constructor(code: HistoryErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Sorts operations by call time (stably). Returns the same array if it is already sorted. */
export function sortedByCall<Op extends Operation>(operations: readonly Op[]): readonly Op[] {
  let previous = -Infinity;
  for (const { call } of operations) {
    if (call < previous) return operations.toSorted((a, b) => a.call - b.call);
    previous = call;
  }
  return operations;
}
