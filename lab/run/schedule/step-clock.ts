import { restartsNodes } from '../../formats/plan/plan.ts';
import type { ResolvedFault } from '../nemesis/nemesis.ts';
import { nodeWaitMsMax } from '../rounds/faults.ts';
import type { RunContext } from '../run-context.ts';
import { ScheduleTime } from './schedule-time.ts';

/** Tolerance for clock rounding: a plan step that is due within a microsecond starts immediately. */
const dueWithinMs = 0.001;

/**
 * Decides when plan steps begin and end. Changing links, and killing or starting nodes, can take longer than the
 * time between two steps. The schedule waits for that work, so that the faults keep their order and their overlaps.
 *
 * In a simulated run, only the beginnings of steps wait, and only for links. Simulated nodes start as quickly as
 * the plans assume, and a stored seed must keep its timing.
 */
export class StepClock {
  readonly #context: RunContext;
  /** Undefined until the schedule starts. */
  #time: ScheduleTime | undefined;
  #linkChanges = Promise.resolve();

  constructor(context: RunContext) {
    this.#context = context;
  }

  startSchedule(beganNs: number): void {
    this.#time = new ScheduleTime(this.#context.clock, beganNs, this.#context.plan.durationMs);
  }

  /** Waits until `afterMs` into the schedule or, without a schedule, after the clock reading `beganNs`. */
  async untilDue(afterMs: number, beganNs: number, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    for (;;) {
      const nowMs = this.#time?.nowMs() ?? (context.clock.nowNs() - beganNs) / 1e6;
      if (afterMs - nowMs < dueWithinMs || signal.aborted) return;
      await context.sleep(afterMs - nowMs, signal);
    }
  }

  /** Waits for the duration of an active fault. */
  sleep(ms: number, signal: AbortSignal): Promise<void> {
    const time = this.#realTime;
    return time === undefined ? this.#context.sleep(ms, signal) : this.untilDue(time.nowMs() + ms, 0, signal);
  }

  /** Awaits the injection or healing of a fault, and lets the schedule wait for it. */
  during<T>({ fault, rules }: ResolvedFault, change: Promise<T>): Promise<T> {
    if (restartsNodes(fault)) return this.waitForNodes(change);
    // Plans leave just one election between a stall and a power cut, so none of that time may go into the setup.
    if (fault.kind === 'stalled-disk')
      void this.#realTime?.during(Promise.allSettled([change, this.#linkChanges]), nodeWaitMsMax, 0);
    // A `message` fault spends its injection time waiting for a node to send a matching message.
    const changesLinks = rules.length > 0 && fault.kind !== 'message';
    if (!changesLinks) return change;
    this.#linkChanges = Promise.allSettled([this.#linkChanges, change]).then(() => undefined);
    return this.#time?.during(change) ?? change;
  }

  /** Waits for the changes of links that are in progress, however short they are. */
  untilLinksChanged(): Promise<void> {
    return this.#context.unlessFailed(this.#linkChanges);
  }

  /** Awaits work that kills or starts nodes, and lets the schedule wait for it. */
  waitForNodes<T>(work: Promise<T>): Promise<T> {
    return this.#realTime?.during(work, nodeWaitMsMax) ?? work;
  }

  get #realTime(): ScheduleTime | undefined {
    return this.#context.isSimulated ? undefined : this.#time;
  }
}
