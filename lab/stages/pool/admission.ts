/**
 * Decides how many clusters run at once. Like a congestion window, the limit grows while everything responds promptly,
 * and shrinks otherwise. Delays show any shortage of CPU time, whether the cause is a quota or another program.
 * `pool-limits.ts` has the limits that all drivers share.
 */

/** The pool and its machine since the previous reading. */
export interface LoadSample {
  readonly ms: number;
  readonly running: number;
  /** The clusters whose nodes are not up yet, so that the other fields do not show their cost. */
  readonly starting: number;
  /** How long the latest start took, or Infinity before the first. */
  readonly startMs: number;
  /** Whether a cluster seems to have stalled. Only the time in which its nodes are prompt can confirm that. */
  readonly hasSuspect: boolean;
  /** The share of the responses that were late, or of the time in which the lab was. */
  readonly lateShare: number;
  /** The share of the time in which the lab's event loop was busy. */
  readonly busyShare: number;
  /** How many of the machine's cores were idle. */
  readonly idleCores: number;
}

/** A cluster that starts or stops causes a short peak, so the shares are averaged over about this long. */
const smoothingMs = 1_000;
/** Longer, because a further driver starts cold, and slows the pool down on a machine that is about to be full. */
const idleSmoothingMs = 5_000;
/** The limit grows below the first share, and shrinks above the second. The gap keeps it from oscillating. */
const lateShares = { grows: 0.3, shrinks: 0.5 };
/** Close to 1, to use the event loop fully. At 1, its queue would grow and delay every cluster. */
const busyShares = { grows: 0.88, shrinks: 0.96 };
/** In clusters per second. The limit grows quickly until it first has to shrink. */
const rates = { rampUp: 4, growth: 1.5, decline: 1 };
/** On a machine that others keep busy, fewer clusters would only get less of it. */
const limitMin = { perCore: 2, max: 4 };
/** A failure takes up to half a minute to show, so the first clusters do not wait for delays to be measured. */
const firstLimit = { perCore: 6, max: 12 };
/**
 * How many clusters may start at once. Statuses do not show the cost of a start, and too many costly ones all miss
 * their time limits. So beyond the pool's least size, a slow start needs an idle machine.
 */
const startingMax = {
  quick: { perCore: 4, max: 8 },
  slow: { perCore: 1, max: 8 },
  whileIdle: { perCore: 12, max: 24 },
};
const quickStartMs = 3_000;
/** The machine counts as idle once it has had this many cores to spare for this long since the latest start. */
const idle = { cores: 0.5, ms: 300 };

export class Admission {
  /** How many of the machine's cores have lately been idle although the driver was saturated. */
  idleCores = 0;
  readonly #clustersMax: number;
  readonly #cores: number;
  #limit: number;
  #hasShrunk = false;
  #lateShare = 0;
  #busyShare = 0;
  #idleMs = 0;
  #starting = 0;

  constructor(clustersMax: number, cores: number) {
    this.#cores = cores;
    this.#limit = this.#scaled(firstLimit);
    this.#clustersMax = clustersMax;
  }

  get isSaturated(): boolean {
    return this.#busyShare >= busyShares.grows || this.#limit >= this.#clustersMax;
  }

  /** Returns whether one more cluster may start. */
  admits(reading: LoadSample): boolean {
    const { ms, running, hasSuspect, lateShare, busyShare } = reading;
    const weight = Math.min(1, ms / smoothingMs);
    this.#lateShare += weight * (lateShare - this.#lateShare);
    this.#busyShare += weight * (busyShare - this.#busyShare);
    const unused = this.isSaturated ? reading.idleCores : 0;
    this.idleCores += Math.min(1, ms / idleSmoothingMs) * (unused - this.idleCores);
    const isPrompt = this.#lateShare < lateShares.grows && this.#busyShare < busyShares.grows;
    const isCongested = this.#lateShare > lateShares.shrinks || this.#busyShare > busyShares.shrinks;
    const seconds = Math.min(ms, smoothingMs) / 1_000;
    if (isCongested) {
      this.#limit = Math.max(this.#scaled(limitMin), this.#limit - rates.decline * seconds);
      // The first clusters start at once and run cold code, which says little about the machine.
      this.#hasShrunk ||= this.#limit > this.#scaled(firstLimit);
    } else if (isPrompt && running + 1 > this.#limit)
      this.#limit += (this.#hasShrunk ? rates.growth : rates.rampUp) * seconds;
    return (
      this.#admitsStart(reading) &&
      running + 1 <= Math.min(this.#limit, this.#clustersMax) &&
      (isPrompt || !hasSuspect)
    );
  }

  #admitsStart({ ms, running, starting, startMs, idleCores }: LoadSample): boolean {
    this.#idleMs = starting <= this.#starting && idleCores >= idle.cores ? this.#idleMs + ms : 0;
    this.#starting = starting;
    if (this.#idleMs >= idle.ms) return starting < this.#scaled(startingMax.whileIdle);
    if (startMs < quickStartMs) return starting < this.#scaled(startingMax.quick);
    return starting < this.#scaled(startingMax.slow) && running < this.#scaled(limitMin);
  }

  #scaled({ perCore, max }: typeof limitMin): number {
    return Math.max(1, Math.min(max, Math.floor(perCore * this.#cores)));
  }
}
