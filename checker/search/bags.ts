/** Small multisets of small integers, each stored once and known by a number. */

/** The empty bag. */
export const emptyBag = 0;

/** Estimates: a bag, an element in it, and a step from one bag to another. */
const bytesPerBag = 200;
const bytesPerElement = 16;
const bytesPerStep = 40;

export class Bags {
  readonly #elements: number;
  readonly #contents: (readonly number[])[] = [[]];
  /** For each bag a bit for each element, shared by some: shows quickly that it does not include another. */
  readonly #marks: number[] = [0];
  readonly #numbers = new Map<string, number>([['', emptyBag]]);
  /** The results of `add` and `remove`, by bag and element. */
  readonly #grown = new Map<number, number>();
  readonly #shrunk = new Map<number, number>();
  #bagBytes = 0;

  /** @param elements are less than this. */
  constructor(elements: number) {
    this.#elements = elements;
  }

  /** An estimate of the memory held. */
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

  /** With one more of `element`. */
  add(bag: number, element: number): number {
    const step = bag * this.#elements + element;
    const cachedBag = this.#grown.get(step);
    if (cachedBag !== undefined) return cachedBag;
    const contents = this.contents(bag);
    const place = contents.findIndex((each) => each > element);
    const target = this.#intern(contents.toSpliced(place === -1 ? contents.length : place, 0, element));
    this.#grown.set(step, target);
    return target;
  }

  /** With one less of `element`, which it holds. */
  remove(bag: number, element: number): number {
    const step = bag * this.#elements + element;
    const cachedBag = this.#shrunk.get(step);
    if (cachedBag !== undefined) return cachedBag;
    const contents = this.contents(bag);
    const target = this.#intern(contents.toSpliced(contents.indexOf(element), 1));
    this.#shrunk.set(step, target);
    return target;
  }

  /** Whether `larger` holds everything that `smaller` holds, as often at least. */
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
