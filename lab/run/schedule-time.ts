import type { Clock } from '../cluster/cluster.ts';

/**
 * How long injecting or healing a fault can take without effect on the schedule. Any additional time
 * postpones the remaining plan steps.
 */
const promptMs = 300;
/** The maximum total time by which plan steps are postponed, as a fraction of the schedule's duration. */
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
   * One entry for each fault that is being injected or healed right now. `ns` is the time at which this clock
   * pauses if that work is still unfinished.
   */
  readonly #slowFromNs = new Set<{ readonly ns: number }>();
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
   * Awaits the injection or healing of a fault. If `change` takes longer than `promptMs`, this clock pauses
   * until `change` is done.
   */
  async during<T>(change: Promise<T>): Promise<T> {
    const slow = { ns: this.#clock.nowNs() + promptMs * 1e6 };
    this.#slowFromNs.add(slow);
    try {
      return await change;
    } finally {
      this.#count();
      this.#slowFromNs.delete(slow);
    }
  }

  #count(): void {
    const nowNs = this.#clock.nowNs();
    const fromNs = Math.max(this.#countedNs, Math.min(...[...this.#slowFromNs].map(({ ns }) => ns)));
    if (nowNs > fromNs) this.#delayNs += nowNs - fromNs;
    this.#countedNs = nowNs;
  }
}
