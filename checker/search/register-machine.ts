/**
 * A fast `Machine` for registers. A state is the small integer that stands for the register's value, so a
 * step takes only two comparisons.
 */
import { type Actions, at, initialValue, none } from '../blocks/actions.ts';
import type { Machine } from './machine.ts';

export class RegisterMachine implements Machine<number> {
  readonly initial = initialValue;
  readonly #sees: Int32Array;
  readonly #leaves: Int32Array;
  readonly #misses: Int32Array | undefined;
  readonly #values: number;

  /**
   * @param actions the encoded history. It must have no compare-and-set that contradicts itself (see
   * `Actions.contradiction`).
   */
  constructor({ sees, leaves, misses, valueCount }: Actions) {
    this.#sees = sees;
    this.#leaves = leaves;
    this.#misses = misses;
    this.#values = valueCount;
  }

  isReadOnly(operation: number): boolean {
    return at(this.#leaves, operation) === none;
  }

  step(state: number, operation: number): number | undefined {
    const sees = at(this.#sees, operation);
    if (sees !== state && sees !== none) return undefined;
    const leaves = at(this.#leaves, operation);
    if (leaves !== none) return leaves;
    return this.#misses !== undefined && at(this.#misses, operation) === state ? undefined : state;
  }

  equal(a: number, b: number): boolean {
    return a === b;
  }

  hash(state: number): number {
    return state;
  }

  bytesOf(): number {
    return 0;
  }

  admitsUnknown(): boolean {
    return true;
  }

  classOf(operation: number): number {
    // Encode the observed and the written value in one number. Either can be -1 (`none`), so add 1 to each.
    return (at(this.#sees, operation) + 1) * (this.#values + 1) + at(this.#leaves, operation) + 1;
  }
}
