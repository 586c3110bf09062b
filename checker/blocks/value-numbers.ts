/** Interns the values of a register as small integers, in order of first appearance. */
import type { RegisterValue } from './register-view.ts';

/**
 * For speed, small integer values are looked up in an array, and all other values in a `Map`. An integer is
 * small if it is below `mostSpread` times the number of operations.
 */
const mostSpread = 4;
/** Histories shorter than this use only the `Map`, since allocating the array would not pay off. */
const shortHistory = 32;

/**
 * Assigns a number to each distinct value. Values are compared like `Map` keys: `NaN` equals itself, and `0`
 * equals `-0`.
 */
export class ValueNumbers {
  readonly values: RegisterValue[] = [];
  readonly #numbers = new Map<RegisterValue, number>();
  readonly #mostPlaces: number;
  /**
   * Lookup table for small integer values. Entry `v` is 0 if the value `v` has no number yet. Otherwise the
   * entry is one more than the value's number.
   */
  #places: Int32Array;

  /**
   * @param initial the value that gets number 0.
   * @param count the number of operations, as an estimate of the number of values.
   */
  constructor(initial: RegisterValue, count: number) {
    this.#places = new Int32Array(count < shortHistory ? 0 : count);
    this.#mostPlaces = this.#places.length * mostSpread;
    this.numberOf(initial);
  }

  numberOf(value: RegisterValue): number {
    if (typeof value === 'number' && value >= 0 && value < this.#mostPlaces && (value | 0) === value) {
      if (value >= this.#places.length) this.#grow();
      const place = this.#places[value] ?? 0;
      if (place !== 0) return place - 1;
      const number = this.values.push(value) - 1;
      this.#places[value] = number + 1;
      return number;
    }
    const earlierNumber = this.#numbers.get(value);
    if (earlierNumber !== undefined) return earlierNumber;
    const number = this.values.push(value) - 1;
    this.#numbers.set(value, number);
    return number;
  }

  #grow(): void {
    const larger = new Int32Array(this.#mostPlaces);
    larger.set(this.#places);
    this.#places = larger;
  }
}
