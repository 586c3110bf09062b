/** Limits a search by steps and estimated bytes instead of time, so that its result is deterministic. */

export interface Budget {
  /** Maximum number of attempts to linearize an operation, summed over all keys. */
  readonly steps: number;
  /** Maximum estimated memory of the search for one key, in bytes. */
  readonly bytes: number;
}

export const defaultBudget: Budget = { steps: 20_000_000, bytes: 1_000_000_000 };

/**
 * A signal that aborts a check: an `AbortSignal`, or any object with an `aborted` property, such as the
 * result of `timeLimit`.
 */
export interface StopSignal {
  readonly aborted: boolean;
}

/** Number of steps between checks of the stop signal and the memory limit. */
const stepsBetweenChecks = 1024;

/** Counts the steps of all searches in one check, and stops a search when the budget is used up. */
export class Allowance {
  readonly #budget: Budget;
  readonly signal: StopSignal | undefined;
  #steps = 0;
  #nextCheckAt = 0;
  /** The step count at which the current key's search is abandoned, to be retried after the other keys. */
  #deferAt = Infinity;

  /** Fields missing from `budget` are taken from `defaultBudget`. */
  constructor({ budget, signal }: { budget?: Partial<Budget>; signal?: StopSignal | undefined }) {
    this.#budget = { ...defaultBudget, ...budget };
    this.signal = signal;
    this.#scheduleCheck();
  }

  get steps(): number {
    return this.#steps;
  }

  /**
   * Runs a search for up to `steps` steps. Returns `undefined` if it has no result yet and can be resumed.
   */
  run<Result>(
    search: { readonly steps: number; readonly run: (steps: number) => Result | undefined },
    steps: number,
    bytes: () => number,
  ): Result | { readonly kind: 'undecided'; readonly reason: string } | undefined {
    const before = search.steps - this.#steps;
    for (const last = this.#steps + steps; this.#steps < last;) {
      const result = search.run(Math.min(last, this.#nextCheckAt) - this.#steps);
      this.#steps = search.steps - before;
      if (result !== undefined) return result;
      const reason = this.#steps < this.#nextCheckAt ? undefined : this.#checkLimits(bytes());
      if (reason !== undefined) return { kind: 'undecided', reason };
    }
    return undefined;
  }

  /** Makes the next search stop after `steps` steps, so that its key can be retried after the other keys. */
  deferAfter(steps: number): void {
    this.#deferAt = this.#steps + steps;
    this.#scheduleCheck();
  }

  /**
   * Whether the last search stopped because of `deferAfter`, and not because of the budget or the abort
   * signal.
   */
  get isDeferred(): boolean {
    return (
      this.#steps >= this.#deferAt && this.#steps <= this.#budget.steps && this.interrupted() === undefined
    );
  }

  interrupted(): string | undefined {
    return this.signal?.aborted === true
      ? 'the caller stopped the search; more time would decide it'
      : undefined;
  }

  #checkLimits(bytes: number): string | undefined {
    this.#scheduleCheck();
    const { steps: maxSteps, bytes: maxBytes } = this.#budget;
    if (this.#steps > maxSteps) {
      return `the search reached its limit of ${maxSteps} steps; a larger budget.steps, or a history with fewer concurrent operations, would decide it`;
    }
    if (bytes > maxBytes) {
      return `the search reached its limit of ${maxBytes} bytes; a larger budget.bytes, or a history with fewer concurrent operations, would decide it`;
    }
    if (this.#steps >= this.#deferAt) return 'deferred until the other keys are checked';
    return this.interrupted();
  }

  #scheduleCheck(): void {
    const maxSteps = this.#budget.steps;
    const next = this.#steps + stepsBetweenChecks;
    this.#nextCheckAt = this.#steps <= maxSteps ? Math.min(next, maxSteps + 1) : next;
  }
}
