/**
 * A brute-force linearizability checker that serves as the test oracle. It tries every order without
 * memoization, and is short enough to verify by reading.
 */
import type { Model, ModelState } from './model.ts';
import { deadline, type Operation } from './operation.ts';
import { validateOperations } from './validate.ts';

/**
 * Returns whether some order of all `ok` operations and any subset of the `info` operations is a
 * linearization. Ignores `model.partition`.
 * @throws HistoryError if the history is invalid.
 */
export function bruteForce<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): boolean {
  function explains(state: State, rest: readonly Operation<Input, Output>[]): boolean {
    if (rest.every(({ outcome }) => outcome !== 'ok')) return true;
    const firstDeadline = Math.min(...rest.map(deadline));
    return rest.some((operation) => {
      if (operation.call > firstDeadline) return false;
      const output = operation.outcome === 'ok' ? operation.output : undefined;
      const next = model.step(state, operation.input, output);
      return (
        next !== undefined &&
        explains(
          next,
          rest.filter((other) => other !== operation),
        )
      );
    });
  }
  validateOperations(model, operations);
  return explains(
    model.init(),
    operations.filter(({ outcome }) => outcome !== 'fail'),
  );
}
