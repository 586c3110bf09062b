/** Measures how long the parts of a cluster's life take. That decides how the search uses clusters, never a verdict. */

/** A cluster forms, plays its episodes, and ends with the final reads and its removal. */
export type Part = 'formation' | 'episode' | 'ending';

/** A cluster that takes longer to form on its own plays several episodes. A small store needs about a second. */
const dearFromMs = 3_000;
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
    return (this.aloneMs ?? 0) >= dearFromMs;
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

  /** Returns how long `clusters` at once need for so many episodes, if `running` of them have begun. */
  workMs(episodes: number, clusters: number): number {
    if (episodes === 0) return 0;
    const rounds = Math.max(1, episodes / Math.max(1, clusters));
    const clustersEach = this.isDear ? Math.ceil(rounds / 12) : rounds;
    return rounds * this.msOf('episode') + clustersEach * this.msOf('formation', 'ending');
  }

  #assumedMs(part: Part): number {
    const aloneMs = this.aloneMs ?? 0;
    if (part === 'formation') return aloneMs;
    return part === 'episode' ? 2_000 + 4 * this.#timeoutMs : 2_000 + 6 * this.#timeoutMs;
  }
}
