/** Appends of unique values. Nothing overwrites them, so a later read shows each loss and each repetition. */
import type { AppendRequest } from '../workload.ts';

/** Ends each appended value, so that a read can be split into them. */
const terminator = ';';
/** A read returns all values of its key, so a longer list would make reads large and the check slow. */
const appendsPerKey = 40;

export class Appends {
  /** The keys so far. Only the last one still grows. A scenario cannot name a key with their prefix. */
  readonly keys: string[] = [];
  #count = 0;

  next(): AppendRequest {
    const key = `raft-lab-list-${Math.floor(this.#count / appendsPerKey)}`;
    if (this.keys.at(-1) !== key) this.keys.push(key);
    this.#count += 1;
    return { f: 'append', key, value: `a${this.#count}${terminator}` };
  }
}

/** Splits the result of a read into the appended values. */
export function appendedValues(text: string | null): string[] {
  return text === null || text === '' ? [] : text.split(new RegExp(`(?<=${terminator})`));
}
