/** Delta debugging: reduces a violation to a few responses that contradict each other in every order. */
import type { Model } from '../model.ts';
import { type Operation, withoutEnd } from '../operation.ts';
import { Allowance } from '../search/budget.ts';
import { hasOrder } from '../search/search.ts';

/**
 * Total budget for shrinking, in operations processed plus search steps. When it runs out, the current core
 * is kept.
 */
const mostEffort = 500_000;
/** Step budget for one attempt, because weakening an operation can make the search very long. */
const mostEffortOnce = 20_000;
const mostBytes = 100_000_000;

/**
 * Weakens operations as long as the history stays illegal. A weakened operation is treated as pending: its
 * response is ignored, and it may take effect at any time after its call, or never. Removing operations
 * instead would leave reads without their writes, and blame the reads.
 */
export class Shrinker {
  readonly #model: Model;
  readonly #operations: readonly Operation[];
  #effort = 0;
  /** The operations that have not been weakened. No linearization satisfies all their responses. */
  kept: ReadonlySet<Operation>;

  /**
   * @param operations sorted by call time, without failed ones.
   * @param kept a subset that is illegal even if all other operations are weakened.
   */
  constructor(model: Model, operations: readonly Operation[], kept: Iterable<Operation>) {
    this.#model = model;
    this.#operations = operations;
    this.kept = new Set([...kept].filter(({ outcome }) => outcome === 'ok'));
  }

  /**
   * Weakens as many `candidates` as possible, first in batches of `atOnce` and finally one by one. Returns
   * true if no remaining candidate can be weakened on its own, and false if the budget ran out first.
   */
  shrink(candidates: Iterable<Operation>, atOnce: number): boolean {
    let left = [...candidates].filter((operation) => this.kept.has(operation));
    for (let size = Math.min(left.length, atOnce); size >= 1;) {
      let shrunk = false;
      for (let from = 0; from < left.length; from += size) {
        const weakened = new Set(left.slice(from, from + size));
        const fewer = new Set([...this.kept].filter((operation) => !weakened.has(operation)));
        const isIllegal = this.#isIllegal(fewer);
        if (isIllegal === undefined) return false;
        if (!isIllegal) continue;
        this.kept = fewer;
        shrunk = true;
      }
      left = left.filter((operation) => this.kept.has(operation));
      // Stop when a pass over single operations weakens nothing.
      if (size === 1 && !shrunk) break;
      size = Math.min(left.length, Math.max(1, size >> 1));
    }
    return true;
  }

  /**
   * Returns `undefined` if the total budget is used up. An attempt that exceeds its own budget returns false.
   */
  #isIllegal(kept: ReadonlySet<Operation>): boolean | undefined {
    const left = mostEffort - this.#effort - this.#operations.length;
    if (left <= 0) return undefined;
    const steps = Math.min(left, mostEffortOnce);
    const allowance = new Allowance({ budget: { steps, bytes: mostBytes } });
    const kind = hasOrder(
      this.#model,
      this.#operations.map((operation) => (kept.has(operation) ? operation : withoutEnd(operation))),
      allowance,
    );
    this.#effort += this.#operations.length + allowance.steps;
    return kind === 'illegal';
  }
}
