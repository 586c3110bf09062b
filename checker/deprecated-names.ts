import type { Model, ModelState } from './model.ts';

/**
 * Makes a built-in model's `isValidOutput` available under its released name, `isAnswer`. The property is not
 * enumerable, so that `{ ...kv(), isValidOutput }` is not overridden by a copy of it.
 */
export function withDeprecatedNames<State extends ModelState, Input, Output>(
  model: NoInfer<Model<State, Input, Output>>,
): Model<State, Input, Output> {
  return Object.defineProperty(model, 'isAnswer', { value: model.isValidOutput, writable: true });
}
