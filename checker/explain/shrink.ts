/** Delta debugging: reduces a violation to a few responses that no order of the operations can explain. */
import type { Model } from '../model.ts';
import { type Operation, withoutEnd } from '../operation.ts';
import { Allowance } from '../search/budget.ts';
import { hasOrder } from '../search/search.ts';

/**
 * The total budget for shrinking, counted as operations processed plus search steps. When it runs out, the
 * smallest violation found so far is reported.
 */
const mostEffort = 500_000;
/**
 * The step budget for one shrinking attempt. An attempt ignores some responses, which can make its search
 * very long.
 */
const mostEffortOnce = 20_000;
const mostBytes = 100_000_000;

/**
 * Shrinks a violation by weakening operations for as long as the history stays illegal. Weakening an
 * operation discards its response, so the operation may take effect at any time after its call, or never.
 * Removing operations instead would create false violations, such as a read whose write is missing.
 */
export class Shrinker {
  readonly #model: Model;
  readonly #operations: readonly Operation[];
  #effort = 0;
  /** The operations whose responses still count. No linearization satisfies all these responses. */
  kept: ReadonlySet<Operation>;

  /**
   * @param operations the history, sorted by call time and without its failed operations.
   * @param kept the operations whose responses count at first. These responses alone must make the history
   * illegal.
   */
  constructor(model: Model, operations: readonly Operation[], kept: Iterable<Operation>) {
    this.#model = model;
    this.#operations = operations;
    this.kept = new Set([...kept].filter(({ outcome }) => outcome === 'ok'));
  }

  /**
   * Discards as many responses of `candidates` as it can, while keeping the history illegal. It first
   * discards `atOnce` responses at a time, then ever fewer. Returns true when no further response can be
   * discarded, or false if the budget runs out first.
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
      // Stop if the responses were tried one by one and none could be discarded.
      if (size === 1 && !shrunk) break;
      size = Math.min(left.length, Math.max(1, size >> 1));
    }
    return true;
  }

  /**
   * Returns whether the history stays illegal when only the responses of `kept` count. Returns false if this
   * attempt exceeds its own budget, and `undefined` if the total budget is used up.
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
