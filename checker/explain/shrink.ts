/** Delta debugging: reduces a violation to a few answers that contradict each other in every order. */
import type { Model } from '../model.ts';
import { type Operation, withoutEnd } from '../operation.ts';
import { Allowance } from '../search/budget.ts';
import { hasOrder } from '../search/search.ts';

/** The limit in all, in operations laid out and steps tried; the core reached by then is the answer. */
const mostEffort = 500_000;
/**
 * The limit of one attempt, beyond laying out the history: a weakened operation may make a search endless.
 */
const mostEffortOnce = 20_000;
const mostBytes = 100_000_000;

/**
 * Weakens operations for as long as no order explains the rest: a weakened one may have taken effect at any
 * time after its call, or never, and its answer counts for nothing. Removing operations instead would leave
 * reads without their writes, and blame the reads.
 */
export class Shrinker {
  readonly #model: Model;
  readonly #operations: readonly Operation[];
  #effort = 0;
  /** The operations whose answers still count; no order explains them all. */
  kept: ReadonlySet<Operation>;

  /**
   * @param operations by call, none refused.
   * @param kept some of them, illegal even if all others are weakened.
   */
  constructor(model: Model, operations: readonly Operation[], kept: Iterable<Operation>) {
    this.#model = model;
    this.#operations = operations;
    this.kept = new Set([...kept].filter(({ outcome }) => outcome === 'ok'));
  }

  /**
   * Weakens as many of `candidates` as it can, first `atOnce` together and in the end one by one. Of those
   * that remain no single one can be weakened, if it returns true; else the effort was used up before that
   * was known.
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
      // A pass without success at one operation a time is the end: nothing more can go.
      if (size === 1 && !shrunk) break;
      size = Math.min(left.length, Math.max(1, size >> 1));
    }
    return true;
  }

  /** `undefined` if the effort is used up. An attempt that is cut short has shown nothing. */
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
