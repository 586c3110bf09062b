/** Measures the load on the machine. `overload.ts` decides what the measurements mean. */
import { stallMsMin, type Load } from './overload.ts';

/** Well below `stallMsMin`, because up to one tick of a stall goes unmeasured. */
const tickMs = 20;

/** All detectors share one timer, because a pool has one for each cluster. */
const ticks = new Set<() => void>();
let timer: ReturnType<typeof setInterval> | undefined;

/**
 * Detects stalls of the lab's event loop until it is disposed of. It measures real time, so do not use it
 * with a virtual clock.
 */
export class StallDetector implements Disposable {
  #recordedMs = 0;
  #nextTickMs = performance.now() + tickMs;
  readonly #tick: () => void;

  /** @param onStall is called after each stall, with its length */
  constructor(onStall?: (ms: number) => void) {
    this.#tick = () => {
      const ms = this.#unrecordedMs();
      this.#nextTickMs = performance.now() + tickMs;
      if (ms === 0) return;
      this.#recordedMs += ms;
      onStall?.(ms);
    };
    if (ticks.add(this.#tick).size === 1) timer = setInterval(() => ticks.forEach((tick) => tick()), tickMs);
  }

  /**
   * The total length of all stalls so far. Right after a stall, the caller's timer may fire before the
   * detector's timer has recorded that stall. The total includes such a stall too.
   */
  get stalledMs(): number {
    return this.#recordedMs + this.#unrecordedMs();
  }

  [Symbol.dispose](): void {
    ticks.delete(this.#tick);
    if (ticks.size === 0) clearInterval(timer);
    this.#nextTickMs = Infinity;
  }

  /** Returns how long the next tick is overdue, or 0 if the delay is too short to be a stall. */
  #unrecordedMs(): number {
    const ms = Math.round(performance.now() - this.#nextTickMs);
    return ms > stallMsMin ? ms : 0;
  }
}

/**
 * The clock and the CPU wait counter from which the load is measured. Every `Cluster` implements this
 * interface.
 */
export interface LoadSource {
  readonly clock: { nowNs(): number };
  /** The total time that processes have waited for a CPU. Absent in the simulator. */
  processorWaitMs?(): number;
}

/**
 * Starts measuring the machine's load. Call the returned function to get the load since the start of the
 * measurement.
 * @param stalls the detector for event loop stalls; omitted in the simulator, where stalls have no effect
 */
export function measureLoad(source: LoadSource, stalls?: Pick<StallDetector, 'stalledMs'>): () => Load {
  const read = (): Load => ({
    ms: source.clock.nowNs() / 1e6,
    cpuWaitMs: source.processorWaitMs?.() ?? 0,
    stalledMs: stalls?.stalledMs ?? 0,
  });
  const start = read();
  return () => {
    const now = read();
    return {
      ms: now.ms - start.ms,
      cpuWaitMs: now.cpuWaitMs - start.cpuWaitMs,
      stalledMs: now.stalledMs - start.stalledMs,
    };
  };
}
