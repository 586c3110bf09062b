import type { Model, ModelState } from './model.ts';

/**
 * Exposes a built-in model's `isValidOutput` under its deprecated name, `isAnswer`. The alias is not
 * enumerable, so that `{ ...kv(), isValidOutput }` does not copy it. A copied `isAnswer` would take
 * precedence over the caller's own `isValidOutput`.
 */
export function withDeprecatedNames<State extends ModelState, Input, Output>(
  model: NoInfer<Model<State, Input, Output>>,
): Model<State, Input, Output> {
  return Object.defineProperty(model, 'isAnswer', { value: model.isValidOutput, writable: true });
}
