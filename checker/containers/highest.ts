/** A tournament tree over a mutable array, which finds the maximum in any range of indices. */
export class Highest {
  readonly #numbers: Int32Array;
  /** For each tree node, the index of the maximum below it. The leaves hold the indices themselves. */
  readonly #winners: Int32Array;

  /** @param count the length of the array. All its elements are initially zero. */
  constructor(count: number) {
    this.#numbers = new Int32Array(count);
    this.#winners = new Int32Array(2 * count);
    for (let index = 0; index < count; index++) this.#winners[count + index] = index;
    for (let node = count - 1; node > 0; node--) this.#winners[node] = this.#winners[2 * node] ?? 0;
  }

  at(index: number): number {
    return this.#numbers[index] ?? 0;
  }

  set(index: number, number: number): void {
    this.#numbers[index] = number;
    for (let node = (this.#numbers.length + index) >> 1; node > 0; node >>= 1) {
      this.#winners[node] = this.#higher(this.#winners[2 * node] ?? 0, this.#winners[2 * node + 1] ?? 0);
    }
  }

  /** Returns the index of the maximum in `[from, to)`, which must not be empty. */
  indexOfMax(from: number, to: number): number {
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
