/** Builds the columnar form of a register history. */
import { actionOf } from '../blocks/actions.ts';
import type { RegisterAction, RegisterValue } from '../blocks/register-view.ts';
import type { Model, ModelState } from '../model.ts';
import type { Operation, Outcome } from '../operation.ts';
import { isOutcome, validateOperations, wrongOutcome } from '../validate.ts';
import { actions, outcomes, type RegisterColumns } from './register-columns.ts';

type Row = Record<Exclude<keyof RegisterColumns, 'keys' | 'values'>, number>;

export class ColumnsBuilder {
  readonly #rows: Row[] = [];
  /** Keys and values are numbered in order of first appearance. */
  readonly #keys = new Map<string, number>();
  readonly #values = new Map<RegisterValue, number>();

  /** @param initial the value of registers that were never written. */
  constructor(initial: RegisterValue) {
    numberOf(this.#values, initial);
  }

  /**
   * Adds a row for a newly invoked operation, and returns the row's index. `action` is what the operation
   * tries to do.
   */
  begin(id: number, process: number, key: string, call: number, action: RegisterAction): number {
    const open = { return: Infinity, outcome: outcomes.indexOf('info') };
    const fields = { id, process, key: numberOf(this.#keys, key), call, value: 0, swappedTo: 0, seen: 0 };
    const effect = { ...this.#valuesOf(action), action: actions.indexOf(action.does) };
    return this.#rows.push({ ...fields, ...open, ...effect }) - 1;
  }

  /**
   * Records the outcome of the operation in this row. `action` is what the operation did or, if it failed,
   * what it tried to do.
   * @throws HistoryError if the outcome is invalid.
   */
  end(row: number, outcome: Outcome, position: number, action: RegisterAction): void {
    if (!isOutcome(outcome)) throw wrongOutcome(outcome, `Row ${row}`);
    const fields = this.#rows[row];
    if (fields === undefined) throw new RangeError(`There is no row ${row}: begin it first.`);
    fields.return = position;
    fields.outcome = outcomes.indexOf(outcome);
    if (action.does === 'read' && fields.action === actions.indexOf('swap')) {
      // This compare-and-set did not swap, and returned the current value. The row keeps its arguments, and
      // the returned value goes into `seen`.
      fields.action = actions.indexOf('mismatch');
      fields.seen = numberOf(this.#values, action.value) + 1;
    } else {
      Object.assign(fields, this.#valuesOf(action), { action: actions.indexOf(action.does) });
    }
  }

  /** Returns the operations added so far, in newly allocated columns. */
  finish(): RegisterColumns {
    const column = (name: keyof Row) => this.#rows.map((row) => row[name]);
    return {
      id: Float64Array.from(column('id')),
      process: Float64Array.from(column('process')),
      call: Float64Array.from(column('call')),
      return: Float64Array.from(column('return')),
      outcome: Uint8Array.from(column('outcome')),
      key: Uint32Array.from(column('key')),
      keys: [...this.#keys.keys()],
      action: Uint8Array.from(column('action')),
      value: Uint32Array.from(column('value')),
      swappedTo: Uint32Array.from(column('swappedTo')),
      seen: Uint32Array.from(column('seen')),
      values: [...this.#values.keys()],
    };
  }

  /**
   * Returns the `value` and `swappedTo` fields for an action. A compare-and-set that did not swap gets only
   * `value`. Its row then keeps the `swappedTo` from the invocation.
   */
  #valuesOf(action: RegisterAction): Partial<Row> {
    const number = (value: RegisterValue) => numberOf(this.#values, value);
    switch (action.does) {
      case 'read':
      case 'write':
        return { value: number(action.value) };
      case 'swap':
        return { value: number(action.from), swappedTo: number(action.to) };
      case 'mismatch':
      case 'contradict':
        return { value: number(action.expected) };
      case 'nothing':
        return {};
    }
  }
}

/**
 * Converts the operations of a register model to columns.
 * @throws TypeError if the model does not define `Model.register`.
 * @throws HistoryError if the history is invalid, or an output does not match its input.
 */
export function toColumns<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): RegisterColumns {
  const view = model.register;
  if (view === undefined) {
    throw new TypeError(
      `Columns support only registers, but the model ${model.name} does not define Model.register. Use checkOperations instead.`,
    );
  }
  validateOperations(model, operations);
  const builder = new ColumnsBuilder(view.initial);
  for (const operation of operations) {
    const { id, process, input, call, outcome } = operation;
    const key = model.partition?.(input) ?? '';
    const row = builder.begin(id, process, key, call, view.action(input, undefined));
    if (outcome !== 'info') builder.end(row, outcome, operation.return, actionOf(view, operation));
  }
  return builder.finish();
}

function numberOf<Element>(numbers: Map<Element, number>, element: Element): number {
  const earlierNumber = numbers.get(element);
  if (earlierNumber !== undefined) return earlierNumber;
  numbers.set(element, numbers.size);
  return numbers.size - 1;
}
