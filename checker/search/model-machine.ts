/** Any model as a machine. */
import { inWords } from '../in-words.ts';
import type { Model, ModelState } from '../model.ts';
import { HistoryError, type Operation } from '../operation.ts';
import type { Machine } from './machine.ts';
import { sameStructure, structuralHash } from './structural-hash.ts';
import { NotPlainDataError, structuralKey } from './structural-key.ts';

/** Estimates of a small state, and of an element in a larger one. */
const bytesPerState = 60;
const bytesPerElement = 8;

export class ModelMachine implements Machine<ModelState> {
  readonly initial: ModelState;
  readonly forgets = false;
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
    // A model with an equality but no hash: all states get the same hash.
    return equal === undefined ? structuralHash(state) : 0;
  }

  /** As far as one can see a state from outside. */
  bytesOf(state: ModelState): number {
    if (typeof state === 'string' || Array.isArray(state))
      return bytesPerState + state.length * bytesPerElement;
    if (state instanceof Set || state instanceof Map) return bytesPerState + state.size * bytesPerElement;
    return bytesPerState;
  }

  admitsUnknown(state: ModelState): boolean {
    return this.#admitsUnknown?.(state) ?? true;
  }

  /** Operations with equal inputs. One whose input is not plain data, for example a function, is alone. */
  classOf(operation: number): unknown {
    const { input } = this.#operation(operation);
    try {
      return structuralKey(input);
    } catch (error) {
      if (error instanceof NotPlainDataError) return Symbol('no plain data');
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
 * The state after this operation, or `undefined` if its answer is impossible. Users write models, so it checks
 * their convention.
 * @throws TypeError if the model answers as Porcupine's models do.
 */
export function takeEffect(
  model: Model,
  state: ModelState,
  { input, output, outcome }: Operation,
): ModelState | undefined {
  const next = model.step(state, input, outcome === 'ok' ? output : undefined);
  if (typeof next === 'boolean' || Array.isArray(next)) validateConvention(model, next);
  return next;
}

/**
 * In Porcupine a step returns whether the answer was right, and the state. Here that pair would be taken for
 * the state.
 */
function validateConvention(
  { name, init }: { readonly name: string; readonly init: () => unknown },
  next: unknown,
): void {
  const says = Array.isArray(next) ? (next as readonly unknown[])[0] : next;
  if (typeof says !== 'boolean' || typeof init() === typeof next) return;
  throw new TypeError(
    `A step of the model ${name} gave ${inWords(next)}: expected the state after the operation, or undefined where its answer is impossible.`,
  );
}
