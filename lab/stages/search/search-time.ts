/** Says what may still begin in the time of a search. Its clock starts when the first cluster has formed. */
import type { Pace, ClusterPhase } from './pace.ts';

export class SearchTime {
  /** Whether the user has set the time. Otherwise it only bounds the episodes beyond the search's work. */
  readonly isLimited: boolean;
  /** The time until the first cluster had formed. */
  setupMs: number | undefined;
  readonly #pace: Pace;
  readonly #beganMs = performance.now();
  #endMs = Infinity;

  constructor(pace: Pace, isLimited: boolean) {
    this.#pace = pace;
    this.isLimited = isLimited;
  }

  get leftMs(): number {
    return Math.max(0, this.#endMs - performance.now());
  }

  /** The time since the set-up. */
  get spentMs(): number {
    return performance.now() - this.#beganMs - (this.setupMs ?? 0);
  }

  start(ms: number): void {
    this.setupMs = performance.now() - this.#beganMs;
    this.#endMs = performance.now() + ms;
  }

  /** A cheap episode begins until the last moment. A cluster that plays several would lose them all if it is cancelled. */
  allows(...phases: readonly ClusterPhase[]): boolean {
    return this.leftMs > (this.#pace.isDear ? this.#pace.msOf(...phases) : 0);
  }
}
