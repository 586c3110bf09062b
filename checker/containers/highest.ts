/** Finds the highest of neighbouring numbers while they change: a tournament, whose winners are kept. */
export class Highest {
  readonly #numbers: Int32Array;
  /** By node, the place of the highest number below it; the leaves are the places. */
  readonly #winners: Int32Array;

  /** @param count of the numbers, which are 0 at first. */
  constructor(count: number) {
    this.#numbers = new Int32Array(count);
    this.#winners = new Int32Array(2 * count);
    for (let place = 0; place < count; place++) this.#winners[count + place] = place;
    for (let node = count - 1; node > 0; node--) this.#winners[node] = this.#winners[2 * node] ?? 0;
  }

  at(place: number): number {
    return this.#numbers[place] ?? 0;
  }

  set(place: number, number: number): void {
    this.#numbers[place] = number;
    for (let node = (this.#numbers.length + place) >> 1; node > 0; node >>= 1) {
      this.#winners[node] = this.#higher(this.#winners[2 * node] ?? 0, this.#winners[2 * node + 1] ?? 0);
    }
  }

  /** The place of the highest number, from `from` to before `to`; there must be one. */
  placeIn(from: number, to: number): number {
    let winner = from;
    let [low, high] = [from + this.#numbers.length, to + this.#numbers.length];
    for (; low < high; low >>= 1, high >>= 1) {
      if (low % 2 === 1) winner = this.#higher(winner, this.#winners[low++] ?? 0);
      if (high % 2 === 1) winner = this.#higher(winner, this.#winners[--high] ?? 0);
    }
    return winner;
  }

  #higher(a: number, b: number): number {
    return this.at(a) >= this.at(b) ? a : b;
  }
}
