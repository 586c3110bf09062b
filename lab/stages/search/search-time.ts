/**
 * Says what may still begin in the time of a search, and whether its clusters are worth reusing. Its clock starts when
 * the first cluster has formed. Nothing here decides a verdict.
 */
import { sum } from '../../support/sum.ts';

/** A cluster forms, plays its episodes, and ends with the final reads and its removal. */
type ClusterPhase = 'formation' | 'episode' | 'ending';

/**
 * A cluster is dear if it takes this long to form on its own, or to form and end among others. A small store needs a
 * third of each. An ending waits for several elections, so a long election timeout shows that before any has ended.
 */
const dearFromMs = { alone: 3_000, overhead: 12_000, timeout: 2_000 };

export class SearchTime {
  /** Whether the user has set the time. Otherwise it only bounds the episodes beyond the search's work. */
  readonly isLimited: boolean;
  /** The time until the first cluster had formed. */
  setupMs: number | undefined;
  /** How long one cluster took to form, without others beside it. */
  aloneMs: number | undefined;
  readonly #timeoutMs: number;
  readonly #beganMs = performance.now();
  readonly #measured = new Map<ClusterPhase, { readonly count: number; readonly ms: number }>();
  #endMs = Infinity;

  /** @param timeoutMs the longest election timeout */
  constructor(isLimited: boolean, timeoutMs: number, aloneMs?: number) {
    this.isLimited = isLimited;
    this.#timeoutMs = timeoutMs;
    this.aloneMs = aloneMs;
  }

  get leftMs(): number {
    return Math.max(0, this.#endMs - performance.now());
  }

  /** Whether a cluster should play several episodes. */
  get isDear(): boolean {
    return (
      (this.aloneMs ?? 0) >= dearFromMs.alone ||
      this.#timeoutMs >= dearFromMs.timeout ||
      this.meanMs('formation', 'ending') >= dearFromMs.overhead
    );
  }

  start(ms: number): void {
    this.setupMs = performance.now() - this.#beganMs;
    this.#endMs = performance.now() + ms;
  }

  add(phase: ClusterPhase, ms: number): void {
    const before = this.#measured.get(phase) ?? { count: 0, ms: 0 };
    this.#measured.set(phase, { count: before.count + 1, ms: before.ms + ms });
  }

  /** Returns the mean time of the phases together. One that no cluster has finished yet counts as zero. */
  meanMs(...phases: readonly ClusterPhase[]): number {
    return sum(phases.flatMap((phase) => this.#measured.get(phase) ?? []).map(({ count, ms }) => ms / count));
  }

  /** A cheap episode begins until the last moment. A cluster that plays several would lose them all if it is cancelled. */
  allows(...phases: readonly ClusterPhase[]): boolean {
    return this.leftMs > (this.isDear ? this.meanMs(...phases) : 0);
  }
}
