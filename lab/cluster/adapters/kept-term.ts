/**
 * The term that a system has on its disk. Many tell the one in their memory, which a crash may undo: that breaks no
 * rule, as long as no other node has heard of it.
 */
import type { OwnStatus } from './adapter.ts';

/** The first entries that are applied after a new term may have been on their way to the disk before it. */
const appliedTimes = 2;

export class KeptTerm {
  #kept = 0;
  /** In memory, perhaps on disk, with the number of times that more entries were applied since. */
  #new = { term: 0, appliedIndex: 0, times: 0 };

  /** @returns the term on disk, as far as it is known after this answer */
  after({ role, term = this.#kept, appliedIndex }: OwnStatus): number {
    if (term <= this.#kept || role === 'leader' || appliedIndex === undefined) this.#kept = term;
    else if (term !== this.#new.term) this.#new = { term, appliedIndex, times: 0 };
    else if (appliedIndex > this.#new.appliedIndex) {
      const times = this.#new.times + 1;
      this.#new = { term, appliedIndex, times };
      if (times === appliedTimes) this.#kept = term;
    }
    return this.#kept;
  }
}
