/**
 * Interned multisets (bags) of small integers. Each distinct bag is stored once and identified by a number.
 */

export const emptyBag = 0;

/**
 * Estimated sizes in bytes of a bag, of one element of a bag, and of a cached result of `add` or `remove`.
 */
const bytesPerBag = 200;
const bytesPerElement = 16;
const bytesPerStep = 40;

export class Bags {
  readonly #elements: number;
  readonly #contents: (readonly number[])[] = [[]];
  /** A 32-bit Bloom filter of each bag's elements, which lets `includes` reject most pairs quickly. */
  readonly #marks: number[] = [0];
  readonly #numbers = new Map<string, number>([['', emptyBag]]);
  /** Cached results of `add` and `remove`, keyed by bag and element. */
  readonly #grown = new Map<number, number>();
  readonly #shrunk = new Map<number, number>();
  #bagBytes = 0;

  /** @param elements the number of possible elements, which are 0 to `elements - 1`. */
  constructor(elements: number) {
    this.#elements = elements;
  }

  /** Estimated memory use. */
  get bytes(): number {
    return this.#bagBytes + (this.#grown.size + this.#shrunk.size) * bytesPerStep;
  }

  /** The elements in ascending order, repeated as often as they occur. */
  contents(bag: number): readonly number[] {
    return this.#contents[bag] ?? [];
  }

  has(bag: number, element: number): boolean {
    return this.contents(bag).includes(element);
  }

  /** Returns the bag with one more occurrence of `element`. */
  add(bag: number, element: number): number {
    const step = bag * this.#elements + element;
    const cachedBag = this.#grown.get(step);
    if (cachedBag !== undefined) return cachedBag;
    const contents = this.contents(bag);
    const index = contents.findIndex((each) => each > element);
    const target = this.#intern(contents.toSpliced(index === -1 ? contents.length : index, 0, element));
    this.#grown.set(step, target);
    return target;
  }

  /** Returns the bag with one occurrence of `element` removed. The bag must contain it. */
  remove(bag: number, element: number): number {
    const step = bag * this.#elements + element;
    const cachedBag = this.#shrunk.get(step);
    if (cachedBag !== undefined) return cachedBag;
    const contents = this.contents(bag);
    const target = this.#intern(contents.toSpliced(contents.indexOf(element), 1));
    this.#shrunk.set(step, target);
    return target;
  }

  /** Whether `smaller` is a sub-multiset of `larger`. */
  includes(larger: number, smaller: number): boolean {
    if (larger === smaller || smaller === emptyBag) return true;
    if (((this.#marks[smaller] ?? 0) & ~(this.#marks[larger] ?? 0)) !== 0) return false;
    const all = this.contents(larger);
    const some = this.contents(smaller);
    let found = 0;
    for (let index = 0; index < all.length && found < some.length; index++) {
      if (all.length - index < some.length - found) return false;
      if (all[index] === some[found]) found++;
    }
    return found === some.length;
  }

  #intern(contents: readonly number[]): number {
    const key = contents.join(',');
    const earlierNumber = this.#numbers.get(key);
    if (earlierNumber !== undefined) return earlierNumber;
    const number = this.#contents.push(contents) - 1;
    this.#numbers.set(key, number);
    this.#marks.push(contents.reduce((marks, element) => marks | (1 << (element & 31)), 0));
    this.#bagBytes += bytesPerBag + contents.length * bytesPerElement;
    return number;
  }
}
