/**
 * Estimates the term that a node has on disk. Many systems report their in-memory term, which a crash may
 * lose. That is not a violation as long as no other node has seen the term.
 */
import type { AdapterStatus } from './adapter.ts';

/**
 * The applied index must advance this many times before a new term counts as durable. The first advance may
 * come from entries that were written before the term.
 */
const appliedTimes = 2;

export class DurableTerm {
  #durableTerm = 0;
  /** The newest term, which may not be durable yet, and how often the applied index has advanced in it. */
  #new = { term: 0, appliedIndex: 0, times: 0 };

  /** Returns the term that is known to be durable after this status. */
  after({ role, term = this.#durableTerm, appliedIndex }: AdapterStatus): number {
    if (term <= this.#durableTerm || role === 'leader' || appliedIndex === undefined)
      this.#durableTerm = term;
    else if (term !== this.#new.term) this.#new = { term, appliedIndex, times: 0 };
    else if (appliedIndex > this.#new.appliedIndex) {
      const times = this.#new.times + 1;
      this.#new = { term, appliedIndex, times };
      if (times === appliedTimes) this.#durableTerm = term;
    }
    return this.#durableTerm;
  }
}
