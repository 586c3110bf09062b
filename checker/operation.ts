/**
 * The operations of a history, each with an interval and an outcome, and the error for an invalid history.
 */

/**
 * How an operation ended. `ok`: it took effect, and its output was seen. `info`: unknown, it may take effect
 * at any time after its call, or never. `fail`: it certainly had no effect.
 */
export type Outcome = 'ok' | 'info' | 'fail';

export interface Operation<Input = unknown, Output = unknown> {
  /** The caller's name for this operation, unique in the history; results speak of operations by it. */
  readonly id: number;
  /** The client, thread or connection that ran it. It appears in explanations and decides nothing. */
  readonly process: number;
  readonly input: Input;
  /** The answer; `undefined` unless the outcome is `ok`. */
  readonly output: Output | undefined;
  /**
   * When it began: a position in the recording, or a time. An operation precedes another iff its `return` is
   * less than the other's `call`; equal positions count as concurrent.
   */
  readonly call: number;
  /** When it ended, at or after `call`; `Infinity` if it never did. Read only if the outcome is `ok`. */
  readonly return: number;
  readonly outcome: Outcome;
}

/** When an operation must have taken effect at the latest. Only an `ok` operation has a deadline. */
export function deadline(operation: Operation): number {
  return operation.outcome === 'ok' ? operation.return : Infinity;
}

/** An operation that was called and has not ended. */
export function openOperation<Input>(
  id: number,
  process: number,
  input: Input,
  call: number,
): Operation<Input, never> {
  return { id, process, input, output: undefined, call, return: Infinity, outcome: 'info' };
}

/** Names all fields: objects made by spreading take more memory, and histories have millions of them. */
export function withEnd<Input, Output>(
  { id, process, input, call }: Operation<Input>,
  outcome: Outcome,
  output: Output | undefined,
  end: number,
): Operation<Input, Output> {
  return { id, process, input, output, call, return: end, outcome };
}

/** The same operation as if it had never ended: it may take effect at any time after its call, or never. */
export function withoutEnd<Input, Output>(operation: Operation<Input, Output>): Operation<Input, Output> {
  return { ...operation, outcome: 'info', output: undefined, return: Infinity };
}

export type HistoryErrorCode =
  'bad-position' | 'repeated-id' | 'bad-outcome' | 'bad-output' | 'bad-input' | 'bad-format';

/** The history is not one: the caller's to mend. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  readonly code: HistoryErrorCode;

  constructor(code: HistoryErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** The operations by call, in place order if calls are equal; the given array if it is sorted already. */
export function sortedByCall<Op extends Operation>(operations: readonly Op[]): readonly Op[] {
  let previous = -Infinity;
  for (const { call } of operations) {
    if (call < previous) return operations.toSorted((a, b) => a.call - b.call);
    previous = call;
  }
  return operations;
}
