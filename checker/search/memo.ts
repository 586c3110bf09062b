/** The configurations that the search has visited, as in Lowe's algorithm. */
import type { Bags } from './bags.ts';
import type { Machine } from './machine.ts';

/** Words of an entry: hash, event, linearized writes, linearized reads, unknown ones used, next entry. */
const width = 6;
const linearizedWord = 2;
const readsWord = 3;
const usedWord = 4;
const nextWord = 5;
const noEntry = -1;
/** Stands for the number of a configuration that was met before. */
export const metBefore = -1;

/**
 * A hash table over whole entries, each compared in full: two that only share a hash are never taken for one.
 * An entry is dominated by one that is the same but for more linearized reads, or fewer unknown operations
 * used.
 */
export class Memo<State> {
  readonly #machine: Pick<Machine<State>, 'equal' | 'hash'>;
  readonly #used: Bags;
  readonly #fewest: number;
  /** Entries with equal event, state and linearized writes are a list; the table has its first. */
  #words = new Int32Array();
  #table = new Int32Array();
  /** By entry. */
  readonly #states: State[] = [];

  /**
   * @param used the bags of used operations, for their dominance.
   * @param fewest configurations that it has room for, once it has one: a power of two.
   */
  constructor(machine: Pick<Machine<State>, 'equal' | 'hash'>, used: Bags, fewest: number) {
    this.#machine = machine;
    this.#used = used;
    this.#fewest = fewest;
  }

  /** An estimate of the memory held, without that of the states. */
  get bytes(): number {
    return this.#words.byteLength + this.#table.byteLength + this.#states.length * 8;
  }

  /**
   * Adds a configuration, which counts once it is closed. Returns its number, or `metBefore` if a closed one is
   * the same or dominates it.
   * @param reads the linearized reads as bits, if they are told apart from other operations.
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
      if (used === itsUsed || this.#used.includes(used, itsUsed)) return metBefore;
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
      const its = this.#states[entry / width] as State;
      if (its === state || this.#machine.equal(its, state)) return slot;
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
