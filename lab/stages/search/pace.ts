/** Measures how long a cluster's phases take. That decides how the search uses clusters, never a verdict. */

/** A cluster forms, plays its episodes, and ends with the final reads and its removal. */
export type ClusterPhase = 'formation' | 'episode' | 'ending';

/**
 * A cluster plays several episodes if it takes this long to form on its own, or to form and end among others. A small
 * store needs a third of each.
 */
const dearFromMs = { alone: 3_000, overhead: 12_000 };
/** The assumed time of a phase counts as this many measurements. */
const assumedWeight = 8;

export class Pace {
  /** How long one cluster took to form, without others beside it. */
  aloneMs: number | undefined;
  readonly #timeoutMs: number;
  readonly #measured: Record<ClusterPhase, { count: number; ms: number }> = {
    formation: { count: 0, ms: 0 },
    episode: { count: 0, ms: 0 },
    ending: { count: 0, ms: 0 },
  };

  /** @param timeoutMs the longest election timeout */
  constructor(timeoutMs: number, aloneMs?: number) {
    this.#timeoutMs = timeoutMs;
    this.aloneMs = aloneMs;
  }

  get isDear(): boolean {
    return (this.aloneMs ?? 0) >= dearFromMs.alone || this.msOf('formation', 'ending') >= dearFromMs.overhead;
  }

  add(phase: ClusterPhase, ms: number): void {
    this.#measured[phase].count += 1;
    this.#measured[phase].ms += ms;
  }

  /** Returns the mean time of the phases together. */
  msOf(...phases: readonly ClusterPhase[]): number {
    return phases.reduce((sum, phase) => {
      const { count, ms } = this.#measured[phase];
      return sum + (ms + assumedWeight * this.#assumedMs(phase)) / (count + assumedWeight);
    }, 0);
  }

  /** The mean that all episodes will probably have. Short ones end first, so the mean so far is too low for minutes. */
  get finalEpisodeMs(): number {
    return Math.max(this.msOf('episode'), this.#assumedMs('episode'));
  }

  #assumedMs(phase: ClusterPhase): number {
    const aloneMs = this.aloneMs ?? 0;
    if (phase === 'formation') return aloneMs;
    const [baseMs, timeouts] = phase === 'episode' ? [10_000, 1.8] : [2_000, 5];
    return baseMs + timeouts * this.#timeoutMs;
  }
}
