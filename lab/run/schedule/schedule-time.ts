import type { Clock } from '../../cluster/cluster.ts';

/**
 * How long injecting or healing a fault can take without effect on the schedule. Any additional time
 * postpones the remaining plan steps.
 */
const promptMs = 300;
/**
 * The maximum total time by which plan steps are postponed, as a fraction of the schedule's duration. So a run
 * ends in time even if every fault is slow.
 */
const delayShareMax = 0.5;

/**
 * The clock that determines when plan steps start. On a busy machine, it can take too long to inject or heal
 * a fault. This clock then pauses, so that the following steps start later instead of all becoming due at
 * once.
 */
export class ScheduleTime {
  readonly #clock: Clock;
  readonly #beganNs: number;
  readonly #delayMaxNs: number;
  /**
   * One entry for each fault that is being injected or healed right now: the interval in which this clock pauses
   * if that work is still unfinished.
   */
  readonly #pauses = new Set<{ readonly fromNs: number; readonly toNs: number }>();
  #delayNs = 0;
  /** The time at which `#delayNs` was last updated. */
  #countedNs = 0;

  /** @param beganNs the clock reading at the start of the schedule */
  constructor(clock: Clock, beganNs: number, durationMs: number) {
    this.#clock = clock;
    this.#beganNs = beganNs;
    this.#delayMaxNs = delayShareMax * durationMs * 1e6;
  }

  /**
   * Returns the milliseconds since the start of the schedule, minus the time for which this clock was paused.
   */
  nowMs(): number {
    this.#count();
    return (this.#clock.nowNs() - this.#beganNs - Math.min(this.#delayNs, this.#delayMaxNs)) / 1e6;
  }

  /**
   * Awaits the injection or healing of a fault. If `change` takes longer than `graceMs`, this clock pauses
   * until `change` is done, but for at most `pauseMsMax`.
   */
  async during<T>(change: Promise<T>, pauseMsMax = Infinity, graceMs = promptMs): Promise<T> {
    const fromNs = this.#clock.nowNs() + graceMs * 1e6;
    const pause = { fromNs, toNs: fromNs + pauseMsMax * 1e6 };
    this.#pauses.add(pause);
    try {
      return await change;
    } finally {
      this.#count();
      this.#pauses.delete(pause);
    }
  }

  #count(): void {
    const nowNs = this.#clock.nowNs();
    // In this order, overlapping pauses count once.
    for (const pause of [...this.#pauses].toSorted((a, b) => a.fromNs - b.fromNs)) {
      const [fromNs, toNs] = [Math.max(this.#countedNs, pause.fromNs), Math.min(nowNs, pause.toNs)];
      if (toNs <= fromNs) continue;
      this.#delayNs += toNs - fromNs;
      this.#countedNs = toNs;
    }
    this.#countedNs = nowNs;
  }
}
