/** Verifies a linearization independently of the algorithm that found it, using only the model's `step`. */
import type { Model, ModelState } from './model.ts';
import { deadline, type Operation } from './operation.ts';
import { validateOperations } from './validate.ts';

/**
 * Checks that `order`, a list of operation ids of one partition, is a linearization. Returns a description of
 * the first problem, or `undefined` if there is none. Every `ok` operation must occur once, `info` operations
 * at most once, and `fail` operations never. The order must respect real time, and the model must allow each
 * response. O(n).
 * @throws HistoryError if the history is invalid.
 */
export function verifyOrder<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  order: readonly number[],
): string | undefined {
  validateOperations(model, operations);
  const pending = new Map(operations.map((operation) => [operation.id, operation]));
  let state = model.init();
  let latestCall = -Infinity;
  for (const id of order) {
    const operation = pending.get(id);
    if (operation === undefined) return `operation ${id} is unknown, or occurs twice`;
    if (operation.outcome === 'fail') return `operation ${id} failed and cannot have taken effect`;
    if (deadline(operation) < latestCall)
      return `operation ${id} returned before an earlier one in the order was invoked`;
    const output = operation.outcome === 'ok' ? operation.output : undefined;
    const next = model.step(state, operation.input, output);
    if (next === undefined) return `the response of operation ${id} is impossible in the state before it`;
    state = next;
    latestCall = Math.max(latestCall, operation.call);
    pending.delete(id);
  }
  for (const { id, outcome } of pending.values()) if (outcome === 'ok') return `operation ${id} is missing`;
  return undefined;
}
