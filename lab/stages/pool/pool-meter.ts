/** Measures what `Admission` needs to know about the machine. */
import { cpus } from 'node:os';
import { performance } from 'node:perf_hooks';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { processorWaitMs } from '../../os/proc.ts';
import { StallDetector } from '../../support/load-meter.ts';
import type { LoadSample } from './admission.ts';

/** A status is late if it takes this much longer than the quickest one. A progress check tolerates as much. */
const lateNs = 50e6;
/** Without statuses, the nodes count as late while some process waits for a CPU for this share of the time. */
const waitShareMax = 0.9;

export class PoolMeter implements Disposable {
  readonly #stalls = new StallDetector();
  #last = this.#totals();
  #quickestNs = Infinity;
  #statuses = 0;
  #late = 0;
  /** Of the latest interval that had a status. */
  #lateShare: number | undefined;

  see({ f, time, value }: HistoryEvent): void {
    if (f !== 'status' && (f !== 'partial-status' || value.status.hasStatus === false)) return;
    const ns = time - value.asked;
    this.#quickestNs = Math.min(this.#quickestNs, ns);
    this.#statuses += 1;
    if (ns > this.#quickestNs + lateNs) this.#late += 1;
  }

  /** Returns the figures since the previous call. */
  read(): Omit<LoadSample, 'running' | 'starting' | 'startMs' | 'hasSuspect'> {
    const [last, now] = [this.#last, this.#totals()];
    const ms = Math.max(1, now.ms - last.ms);
    const shareOf = (total: keyof typeof now): number => Math.min(1, (now[total] - last[total]) / ms);
    if (this.#statuses > 0) this.#lateShare = this.#late / this.#statuses;
    const ofNodes = this.#lateShare ?? Number(shareOf('waitMs') > waitShareMax);
    [this.#last, this.#statuses, this.#late] = [now, 0, 0];
    return {
      ms,
      lateShare: Math.max(ofNodes, shareOf('stalledMs')),
      busyShare: shareOf('busyMs'),
      idleCores: (now.idleMs - last.idleMs) / ms,
    };
  }

  [Symbol.dispose](): void {
    this.#stalls[Symbol.dispose]();
  }

  #totals(): Readonly<Record<'ms' | 'busyMs' | 'stalledMs' | 'waitMs' | 'idleMs', number>> {
    return {
      ms: performance.now(),
      busyMs: performance.eventLoopUtilization().active,
      stalledMs: this.#stalls.stalledMs,
      waitMs: processorWaitMs(),
      idleMs: cpus().reduce((sum, { times }) => sum + times.idle, 0),
    };
  }
}
