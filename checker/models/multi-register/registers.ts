/**
 * A multi-register state that is cheap for the search to copy. Each state has only an array of values, and
 * all states share one map from keys to array indices.
 */
import { type RegisterValue, sameValue } from '../../blocks/register-view.ts';
import { mix, structuralHash } from '../../search/structural-hash.ts';
import type { MicroOperation } from './transaction.ts';

export class Registers<Value extends RegisterValue> {
  /**
   * The array index of each key. A new key gets the next free index, so that the arrays of older states stay
   * valid.
   */
  readonly #indices: Map<string, number>;
  readonly #values: readonly (Value | undefined)[];

  constructor(indices: Map<string, number>, values: readonly (Value | undefined)[]) {
    this.#indices = indices;
    this.#values = values;
  }

  get(key: string): Value | undefined {
    const index = this.#indices.get(key);
    return index === undefined ? undefined : this.#values[index];
  }

  /** Returns the state after the writes among these micro-operations. */
  after(operations: readonly MicroOperation<Value>[]): Registers<Value> {
    let values: (Value | undefined)[] | undefined;
    for (const each of operations) {
      const value = each[2];
      if (each[0] === 'r' || value === null) continue;
      const key = each[1];
      values ??= this.#values.slice();
      const index = this.#indices.get(key) ?? this.#indices.size;
      if (index === this.#indices.size) this.#indices.set(key, index);
      while (values.length < index) values.push(undefined);
      values[index] = value;
    }
    return values === undefined ? this : new Registers(this.#indices, values);
  }

  get hash(): number {
    let hash = 0;
    for (let index = 0; index < this.#values.length; index++) {
      const value = this.#values[index] ?? null;
      if (value !== null) hash = (hash + mix(index, structuralHash(value))) | 0;
    }
    return hash;
  }

  /** Whether both states hold the same values. They must share the same map from keys to array indices. */
  equals(other: Registers<Value>): boolean {
    let index = Math.max(this.#values.length, other.#values.length) - 1;
    while (index >= 0 && sameValue(this.#values[index] ?? null, other.#values[index] ?? null)) index--;
    return index < 0;
  }
}
