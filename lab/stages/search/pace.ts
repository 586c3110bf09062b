/** Measures how long the parts of a cluster's life take. That decides how the search uses clusters, never a verdict. */

/** A cluster forms, plays its episodes, and ends with the final reads and its removal. */
export type Part = 'formation' | 'episode' | 'ending';

/**
 * A cluster plays several episodes if it takes this long to form on its own, or to form and end among others. A small
 * store needs a third of each.
 */
const dearFromMs = { alone: 3_000, overhead: 12_000 };
/** The assumed time of a part counts as this many measurements, because the first ones to end are the short ones. */
const assumedWeight = 4;

export class Pace {
  /** How long one cluster took to form, without others beside it. */
  aloneMs: number | undefined;
  readonly #timeoutMs: number;
  readonly #measured: Record<Part, { count: number; ms: number }> = {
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

  add(part: Part, ms: number): void {
    this.#measured[part].count += 1;
    this.#measured[part].ms += ms;
  }

  /** Returns the mean time of the parts together. */
  msOf(...parts: readonly Part[]): number {
    return parts.reduce((sum, part) => {
      const { count, ms } = this.#measured[part];
      return sum + (ms + assumedWeight * this.#assumedMs(part)) / (count + assumedWeight);
    }, 0);
  }

  #assumedMs(part: Part): number {
    const aloneMs = this.aloneMs ?? 0;
    if (part === 'formation') return aloneMs;
    const [baseMs, timeouts] = part === 'episode' ? [5_000, 4] : [2_000, 6];
    return baseMs + timeouts * this.#timeoutMs;
  }
}
