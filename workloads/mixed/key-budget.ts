import type { WorkloadOptions } from '../workload.ts';

/** After one minute, the final reads take at most this long at the highest throughput that the store has shown. */
const readingSeconds = 16;
const minuteMs = 60_000;
/** With the long values, this keeps the state of a run of any length below 2 MiB. */
const keysMax = 20_000;

/**
 * Limits the write-once keys to what the store can serve through every voter at the end. The limit grows with the
 * square root of the time, so that early faults already meet a large state, and late ones still meet new keys.
 */
export class KeyBudget {
  readonly #options: Pick<WorkloadOptions, 'voters' | 'elapsedMs'>;
  #current = { second: 0, operations: 0 };
  #peakPerSecond = 0;

  constructor(options: Pick<WorkloadOptions, 'voters' | 'elapsedMs'>) {
    this.#options = options;
  }

  countOperation(): void {
    const second = Math.floor(this.#options.elapsedMs() / 1_000);
    if (second !== this.#current.second) this.#current = { second, operations: 0 };
    this.#current.operations += 1;
    this.#peakPerSecond = Math.max(this.#peakPerSecond, this.#current.operations);
  }

  get keys(): number {
    const { voters, elapsedMs } = this.#options;
    const reads = this.#peakPerSecond * readingSeconds * Math.sqrt(elapsedMs() / minuteMs);
    return Math.min(keysMax, reads / voters);
  }
}
