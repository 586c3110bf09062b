import type { Clock } from '../cluster/cluster.ts';

/** If injecting or healing a fault takes longer than this, the excess delays the schedule. */
const promptMs = 300;
/** The maximum total delay, as a share of the schedule's duration. */
const delayShareMax = 0.5;

/**
 * The clock that determines when steps start. It pauses while a fault is slow to be injected or healed, so
 * that on a busy machine the following steps start later instead of all at once.
 */
export class ScheduleTime {
  readonly #clock: Clock;
  readonly #beganNs: number;
  readonly #delayMaxNs: number;
  /** For each link change in progress, the time from which it delays the schedule. */
  readonly #slowFromNs = new Set<{ readonly ns: number }>();
  #delayNs = 0;
  /** The clock reading up to which `#delayNs` is up to date. */
  #countedNs = 0;

  /** @param beganNs the clock reading at the start of the schedule */
  constructor(clock: Clock, beganNs: number, durationMs: number) {
    this.#clock = clock;
    this.#beganNs = beganNs;
    this.#delayMaxNs = delayShareMax * durationMs * 1e6;
  }

  /** Returns the milliseconds since the start of the schedule, excluding delays. */
  nowMs(): number {
    this.#count();
    return (this.#clock.nowNs() - this.#beganNs - Math.min(this.#delayNs, this.#delayMaxNs)) / 1e6;
  }

  /** Awaits the injection or healing of a fault, and delays the schedule if that is slow. */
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
