/**
 * Estimates the term that a node has on disk. Many systems report their in-memory term, which may be lower
 * after a crash. Such a decrease does not violate Raft as long as no other node has seen the lost term.
 */
import type { AdapterStatus } from './adapter.ts';

/**
 * A new term counts as durable once the node's applied index has advanced this many times in that term. One
 * advance is not enough: the node may be applying entries that it wrote to disk before it wrote the new term.
 */
const appliedTimes = 2;

export class DurableTerm {
  #durableTerm = 0;
  /** The newest term, which may not be durable yet, and how often the applied index has advanced in it. */
  #new = { term: 0, appliedIndex: 0, times: 0 };

  /** Takes the node's latest status, and returns the term that the node is known to have on disk. */
  after({ role, term = this.#durableTerm, appliedIndex }: AdapterStatus): number {
    if (term <= this.#durableTerm || role === 'leader') this.#durableTerm = term;
    else if (appliedIndex === undefined) return this.#durableTerm;
    else if (term !== this.#new.term) this.#new = { term, appliedIndex, times: 0 };
    else if (appliedIndex > this.#new.appliedIndex) {
      const times = this.#new.times + 1;
      this.#new = { term, appliedIndex, times };
      if (times === appliedTimes) this.#durableTerm = term;
    }
    return this.#durableTerm;
  }
}
