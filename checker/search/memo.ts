/** Remembers the search states that have been visited, as in Lowe's algorithm. */
import type { Bags } from './bags.ts';
import type { Machine } from './machine.ts';

/**
 * The number of 32-bit words per entry. An entry describes one search state, with these words:
 * - its hash
 * - the position of the earliest return among the operations that are not yet linearized
 * - the linearized writes
 * - the linearized reads
 * - the linearized operations with an unknown outcome
 * - the link to the next entry in the same list
 */
const width = 6;
const linearizedWord = 2;
const readsWord = 3;
const usedWord = 4;
const nextWord = 5;
const noEntry = -1;
/** Returned by `add` for a search state that was already visited. */
export const alreadyVisited = -1;

/**
 * A hash table of visited search states. Entries are compared in full, so a hash collision never prunes the
 * search.
 *
 * A new state also counts as visited if it is only a harder version of a visited state, because it would fail
 * too. A state is harder if it has more reads left to linearize, or fewer operations with an unknown outcome
 * left to use, and is otherwise the same.
 */
export class Memo<State> {
  readonly #machine: Pick<Machine<State>, 'equal' | 'hash'>;
  readonly #used: Bags;
  readonly #fewest: number;
  /**
   * `#words` holds the entries. The hash table `#table` points to linked lists of entries. The entries of one
   * list are equal except for two sets: the linearized reads, and the linearized operations with an unknown
   * outcome.
   */
  #words = new Int32Array();
  #table = new Int32Array();
  /** The model state of each entry. */
  readonly #states: State[] = [];

  /**
   * @param used the store for multisets. Each multiset lists the linearized operations with an unknown
   * outcome.
   * @param fewest the number of entries to allocate on first use; a power of two.
   */
  constructor(machine: Pick<Machine<State>, 'equal' | 'hash'>, used: Bags, fewest: number) {
    this.#machine = machine;
    this.#used = used;
    this.#fewest = fewest;
  }

  /** Estimated memory use, excluding the states themselves. */
  get bytes(): number {
    return this.#words.byteLength + this.#table.byteLength + this.#states.length * 8;
  }

  /**
   * Adds a search state and returns its entry. Call `close` on that entry to mark the state as visited.
   * Returns `alreadyVisited` instead if the search has visited this state or an easier version of it.
   * @param reads the linearized reads as a bit set, or 0 if they are included in `linearized`.
   */
  add(event: number, state: State, linearized: number, reads: number, used: number): number {
    const size = this.#states.length;
    if ((size + 1) * width > this.#words.length) this.#grow();
    const hash = mix(event, this.#machine.hash(state), linearized);
    const words = this.#words;
    const slot = this.#find(hash, event, state, linearized);
    const first = this.#table[slot] ?? noEntry;
    for (let entry = first; entry !== noEntry; entry = words[entry + nextWord] ?? noEntry) {
      const itsReads = words[entry + readsWord] ?? 0;
      const itsUsed = words[entry + usedWord] ?? 0;
      if (itsUsed < 0 || (reads & ~itsReads) !== 0) continue;
      if (used === itsUsed || this.#used.includes(used, itsUsed)) return alreadyVisited;
    }
    const entry = size * width;
    words[entry] = hash;
    words[entry + 1] = event;
    words[entry + linearizedWord] = linearized;
    words[entry + readsWord] = reads;
    words[entry + usedWord] = ~used;
    words[entry + nextWord] = first;
    this.#states.push(state);
    this.#table[slot] = entry;
    return entry;
  }

  close(entry: number): void {
    this.#words[entry + usedWord] = ~(this.#words[entry + usedWord] ?? 0);
  }

  #find(hash: number, event: number, state: State, linearized: number): number {
    const words = this.#words;
    const table = this.#table;
    const mask = table.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const entry = table[slot] ?? noEntry;
      if (entry === noEntry) return slot;
      if (words[entry] !== hash || words[entry + 1] !== event || words[entry + linearizedWord] !== linearized)
        continue;
      const stored = this.#states[entry / width] as State;
      if (stored === state || this.#machine.equal(stored, state)) return slot;
    }
  }

  #grow(): void {
    const room = Math.max(this.#states.length * 2, this.#fewest);
    const words = new Int32Array(room * width);
    words.set(this.#words);
    this.#words = words;
    const firsts = this.#table;
    if (room * 2 <= firsts.length) return;
    this.#table = new Int32Array(room * 4).fill(noEntry);
    const mask = this.#table.length - 1;
    for (const first of firsts) {
      if (first === noEntry) continue;
      let slot = (words[first] ?? 0) & mask;
      while (this.#table[slot] !== noEntry) slot = (slot + 1) & mask;
      this.#table[slot] = first;
    }
  }
}

function mix(event: number, state: number, linearized: number): number {
  let hash =
    Math.imul(event, 0x9e3779b1) ^ Math.imul(state + 1, 0x85ebca6b) ^ Math.imul(linearized + 1, 0xc2b2ae35);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return hash ^ (hash >>> 13);
}
