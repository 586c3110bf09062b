/** A register's history as arrays: the values that each operation sees and leaves, as small integers. */
import { deadline, HistoryError, type Operation, type Outcome } from '../operation.ts';
import type { RegisterAction, RegisterValue, RegisterView } from './register-view.ts';
import { ValueNumbers } from './value-numbers.ts';

/** Stands for the lack of an operation or a value. */
export const none = -1;
/** The value that the register holds at first is always number 0. */
export const initialValue = 0;

/** How an operation ended, as `Actions.outcome` has it. */
export const outcomeNumbers = { ok: 0, info: 1, fail: 2 } as const satisfies Record<Outcome, number>;

/** Indexed by operation, in the order of their calls. */
export interface Actions {
  readonly valueCount: number;
  /** As `outcomeNumbers` says. */
  readonly outcome: Uint8Array;
  /** The value that an operation must find, because it read it or compared with it; `none` for a write. */
  readonly sees: Int32Array;
  /** The value it puts in place; `none` for a read. */
  readonly leaves: Int32Array;
  /**
   * The value that an `ok` compare-and-set compared with and did not find, if its answer does not tell the
   * value found; else `none`. `undefined` if all answers tell it.
   */
  readonly misses: Int32Array | undefined;
  readonly call: Float64Array;
  /** Infinity if the operation may take effect at any later time. */
  readonly end: Float64Array;
  /** An `ok` compare-and-set that refused although it found the expected value, or `none`. */
  readonly contradiction: number;
}

/** Actions with the operations behind them, for explanations. */
export interface RecordedActions extends Actions {
  readonly operations: readonly Operation[];
  /** By number. */
  readonly values: readonly RegisterValue[];
  /** The effect that an operation would have, without its answer. */
  readonly intent: (index: number) => RegisterAction;
}

/** @param operations by call. */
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
 * The effect of an operation, as far as its answer shows it.
 * @throws HistoryError if the register does not have this operation, or an `ok` read or compare-and-set has
 * no answer.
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
      `Operation ${id} is ok, but has no output: give the answer, or record it as info.`,
    );
  }
  return action;
}

/** Reads an array at an index known to be inside; the type system cannot know it, hence the fallback. */
export function at(array: Int32Array, index: number): number {
  return array[index] ?? none;
}

/** As `at`, for positions: one function for both kinds of arrays would be slower for either. */
export function timeAt(array: Float64Array, index: number): number {
  return array[index] ?? none;
}
