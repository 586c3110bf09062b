/**
 * Encodes a register history as typed arrays. The values that operations observe and write are replaced by
 * small integers, called value numbers.
 */
import { deadline, HistoryError, type Operation, type Outcome } from '../operation.ts';
import type { RegisterAction, RegisterValue, RegisterView } from './register-view.ts';
import { ValueNumbers } from './value-numbers.ts';

/** Sentinel for a missing operation or value. */
export const none = -1;
/** Register values are encoded as numbers. This is the number of the initial value. */
export const initialValue = 0;

/** The encoding of outcomes in `Actions.outcome`. */
export const outcomeNumbers = { ok: 0, info: 1, fail: 2 } as const satisfies Record<Outcome, number>;

/** A register history as parallel arrays, with one entry per operation, sorted by call time. */
export interface Actions {
  readonly valueCount: number;
  /** The outcome of each operation, encoded with `outcomeNumbers`. */
  readonly outcome: Uint8Array;
  /** The value that each read or compare-and-set must find in the register; `none` for a write. */
  readonly sees: Int32Array;
  /** The value that the operation writes; `none` for a read. */
  readonly leaves: Int32Array;
  /**
   * The expected value of each compare-and-set that returned "not swapped" without the value that it found.
   * All other operations have `none`. The array is `undefined` if the history has no such compare-and-set.
   */
  readonly misses: Int32Array | undefined;
  readonly call: Float64Array;
  /** The return time, or Infinity if the operation may take effect at any later time. */
  readonly end: Float64Array;
  /**
   * The index of the first compare-and-set that contradicts itself: it returned "not swapped", yet reported
   * the expected value. `none` if there is no such operation.
   */
  readonly contradiction: number;
}

/** `Actions` plus the original operations and values, which are needed to explain a violation. */
export interface RecordedActions extends Actions {
  readonly operations: readonly Operation[];
  /** The register values, indexed by value number. */
  readonly values: readonly RegisterValue[];
  /** Returns the effect that an operation would have, ignoring its response. */
  readonly intent: (index: number) => RegisterAction;
}

/** Encodes the operations, which must be sorted by call time, as `RecordedActions`. */
export function readActions(view: RegisterView, operations: readonly Operation[]): RecordedActions {
  const count = operations.length;
  const outcome = new Uint8Array(count);
  const sees = new Int32Array(count).fill(none);
  const leaves = new Int32Array(count).fill(none);
  const call = new Float64Array(count);
  const end = new Float64Array(count);
  const numbers = new ValueNumbers(view.initial, count);
  let misses: Int32Array | undefined;
  let contradiction = none;

  for (let index = 0; index < count; index++) {
    const operation = operations[index];
    if (operation === undefined) continue;
    call[index] = operation.call;
    end[index] = deadline(operation);
    outcome[index] = outcomeNumbers[operation.outcome];
    if (operation.outcome === 'fail') continue;
    const isCertain = operation.outcome === 'ok';
    const action = actionOf(view, operation);
    switch (action.does) {
      case 'read':
        if (isCertain) sees[index] = numbers.numberOf(action.value);
        break;
      case 'write':
        leaves[index] = numbers.numberOf(action.value);
        break;
      case 'swap': {
        const from = numbers.numberOf(action.from);
        const to = numbers.numberOf(action.to);
        if (from !== to) leaves[index] = to;
        if (from !== to || isCertain) sees[index] = from;
        break;
      }
      case 'mismatch':
        if (!isCertain) break;
        misses ??= new Int32Array(count).fill(none);
        misses[index] = numbers.numberOf(action.expected);
        break;
      case 'contradict':
        if (isCertain && contradiction === none) contradiction = index;
        break;
      case 'nothing':
        break;
    }
  }
  const { values } = numbers;
  return {
    operations,
    values,
    valueCount: values.length,
    outcome,
    sees,
    leaves,
    misses,
    call,
    end,
    contradiction,
    intent: (index) => {
      const operation = operations[index];
      return operation === undefined ? { does: 'nothing' } : view.action(operation.input, undefined);
    },
  };
}

/**
 * Returns what an operation did to the register. If the operation is not `ok`, returns what it tried to do.
 * @throws HistoryError if the register does not support the operation, or if an `ok` read or compare-and-set
 * has no output.
 */
export function actionOf(
  view: RegisterView,
  { id, input, output, outcome }: Pick<Operation, 'id' | 'input' | 'output' | 'outcome'>,
): RegisterAction {
  const isCertain = outcome === 'ok';
  let action: RegisterAction;
  try {
    action = view.action(input, isCertain ? output : undefined);
  } catch (error) {
    if (error instanceof HistoryError)
      throw new HistoryError(error.code, `Operation ${id}: ${error.message}`);
    throw error;
  }
  if (isCertain && output === undefined && action.does !== 'write') {
    throw new HistoryError(
      'bad-output',
      `Operation ${id} is ok, but has no output: add the response, or record the operation as info.`,
    );
  }
  return action;
}

/**
 * Reads an array element whose index is known to be in bounds. The fallback only satisfies the type checker.
 */
export function at(array: Int32Array, index: number): number {
  return array[index] ?? none;
}

/**
 * Like `at`, but for an array of times. The two functions are separate because V8 runs a function more slowly
 * if it is called with two different array types.
 */
export function timeAt(array: Float64Array, index: number): number {
  return array[index] ?? none;
}
