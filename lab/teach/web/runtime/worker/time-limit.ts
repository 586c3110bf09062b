/** Tells a method that never returns from a slow one. Nothing can interrupt a worker, so the running code asks. */

/** Shorter than for a process, because a loop that allocates could use up the memory of the whole tab. */
export const stuckMs = 1_000;
/** Reading the clock is slow. */
const pollsPerReading = 256;
/** A longer gap between two readings means that the tab was suspended, or that the machine is busy. */
const gapMsMax = 100;

export class TimeLimit {
  #polls = 0;
  #usedMs = 0;
  #readAtMs: number | undefined;

  restart(): void {
    [this.#polls, this.#usedMs, this.#readAtMs] = [0, 0, undefined];
  }

  get wasExceeded(): boolean {
    return this.#usedMs > stuckMs;
  }

  /** Returns whether the code has to stop. */
  poll(): boolean {
    if (++this.#polls % pollsPerReading === 0) {
      const nowMs = performance.now();
      this.#usedMs += Math.min(nowMs - (this.#readAtMs ?? nowMs), gapMsMax);
      this.#readAtMs = nowMs;
    }
    return this.wasExceeded;
  }
}
