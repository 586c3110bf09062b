/** Adapts any `Model` to the `Machine` interface of the search. */
import { formatValue } from '../format-value.ts';
import type { Model, ModelState } from '../model.ts';
import { HistoryError, type Operation } from '../operation.ts';
import type { Machine } from './machine.ts';
import { sameStructure, structuralHash } from './structural-hash.ts';
import { NotPlainDataError, structuralKey } from './structural-key.ts';

/** Estimated sizes in bytes of a model state: a fixed part, plus a part for each element or character. */
const bytesPerState = 60;
const bytesPerElement = 8;

export class ModelMachine implements Machine<ModelState> {
  readonly initial: ModelState;
  readonly #model: Model;
  readonly #operations: readonly Operation[];
  readonly #foreseen: ((state: ModelState) => boolean) | undefined;
  readonly #admitsUnknown: ((state: ModelState) => boolean) | undefined;

  constructor(model: Model, operations: readonly Operation[]) {
    this.initial = model.init();
    this.#model = model;
    this.#operations = operations;
    this.#foreseen = model.foresee?.(operations);
    this.#admitsUnknown = model.admitUnknown?.(operations);
  }

  isReadOnly(operation: number): boolean {
    const { input, output } = this.#operation(operation);
    return this.#model.readOnly?.(input, output) === true;
  }

  step(state: ModelState, operation: number): ModelState | undefined {
    const after = takeEffect(this.#model, state, this.#operation(operation));
    const isAccepted = after === undefined || after === state || this.#foreseen?.(after) !== false;
    return isAccepted ? after : undefined;
  }

  equal(a: ModelState, b: ModelState): boolean {
    return this.#model.equal === undefined ? sameStructure(a, b) : this.#model.equal(a, b);
  }

  hash(state: ModelState): number {
    const { hash, equal } = this.#model;
    if (hash !== undefined) return structuralHash(hash(state));
    // A model that defines `equal` but no `hash` may treat any two states as equal, so all get the same hash.
    return equal === undefined ? structuralHash(state) : 0;
  }

  /** Estimates the size from the state's length alone, since its structure is opaque. */
  bytesOf(state: ModelState): number {
    if (typeof state === 'string' || Array.isArray(state))
      return bytesPerState + state.length * bytesPerElement;
    if (state instanceof Set || state instanceof Map) return bytesPerState + state.size * bytesPerElement;
    return bytesPerState;
  }

  admitsUnknown(state: ModelState): boolean {
    return this.#admitsUnknown?.(state) ?? true;
  }

  /**
   * Operations with equal inputs are interchangeable, so they get the same key. An input that is not plain
   * data cannot be compared, so it gets a unique key.
   */
  classOf(operation: number): unknown {
    const { input } = this.#operation(operation);
    try {
      return structuralKey(input);
    } catch (error) {
      if (error instanceof NotPlainDataError) return Symbol('not plain data');
      if (!(error instanceof RangeError)) throw error;
      throw new HistoryError(
        'bad-input',
        'An input contains itself, or is nested too deeply to be compared.',
      );
    }
  }

  #operation(index: number): Operation {
    const operation = this.#operations[index];
    if (operation === undefined) throw new RangeError(`There is no operation ${index}.`);
    return operation;
  }
}

/**
 * Returns the state after this operation, or `undefined` if its response is impossible.
 * @throws TypeError if a user's `step` follows Porcupine's return convention instead of ours.
 */
export function takeEffect(
  model: Model,
  state: ModelState,
  { input, output, outcome }: Operation,
): ModelState | undefined {
  const next = model.step(state, input, outcome === 'ok' ? output : undefined);
  if (typeof next === 'boolean' || Array.isArray(next))
    validateConvention(model, next, [state, input, output]);
  return next;
}

/**
 * Throws if the model's `step` returned a boolean or a `[boolean, state]` pair, which is the convention of
 * Porcupine's `Step`. Without this check, such a result would silently be used as the next state.
 * @param sources the arguments of the step. A value that the step took from them is data, whatever its type.
 */
function validateConvention(
  { name, init }: { readonly name: string; readonly init: () => unknown },
  next: unknown,
  sources: readonly unknown[],
): void {
  const first = Array.isArray(next) ? (next as readonly unknown[])[0] : next;
  if (typeof first !== 'boolean' || typeof init() === typeof next || contains(sources, next)) return;
  throw new TypeError(
    `A step of the model ${name} returned ${formatValue(next)}: expected the state after the operation, or undefined if its response is impossible. If this is the state, wrap it in an object.`,
  );
}

/** Returns whether `wanted` equals one of the values, or a part of one. */
function contains(values: readonly unknown[], wanted: unknown): boolean {
  const parts = new Set(values);
  for (const part of parts) {
    if (
      typeof part === typeof wanted &&
      Array.isArray(part) === Array.isArray(wanted) &&
      sameStructure(part, wanted)
    )
      return true;
    if (typeof part === 'object' && part !== null) for (const inner of Object.values(part)) parts.add(inner);
  }
  return false;
}
