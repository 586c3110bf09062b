/**
 * Recognizes a node that computes for ever while it holds a lock. A cheap endless loop is made to sleep, and shows
 * as a deadlock. An expensive one would reach a limit first, which proves nothing.
 */
import { describeWork } from '../../../sim/cluster/limits.ts';

/** No Raft does this much work in one critical section. It takes longer than an election timeout. */
const lockedWorkMax = 2e8;
/** Slower work may be that of other goroutines, while the lock's holder waits for a response. */
const withinNs = 100e6;

/** Thrown through the code of a node that hangs. It ends like one that has panicked. */
export class Hang extends Error {}

export interface LockCounts {
  readonly isHeld: boolean;
  readonly unlocks: number;
}

export class HangWatch {
  #section = { unlocks: 0, sinceNs: 0, work: 0 };

  /** @throws Hang */
  addWork(work: number, { isHeld, unlocks }: LockCounts, nowNs: number): void {
    if (!isHeld || unlocks !== this.#section.unlocks || nowNs > this.#section.sinceNs + withinNs)
      this.#section = { unlocks, sinceNs: nowNs, work: 0 };
    this.#section.work += work;
    if (this.#section.work > lockedWorkMax)
      throw new Hang(`endless loop: a lock was held for ${describeWork(lockedWorkMax)}`);
  }
}
