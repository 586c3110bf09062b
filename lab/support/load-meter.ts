/** Measures the load on the machine. `overload.ts` decides what the measurements mean. */
import { stallMsMin, type Load } from './overload.ts';

const tickMs = 20;

/** Detects stalls of the lab's event loop, in real time, until it is disposed. Do not use it with a virtual clock. */
export class StallDetector implements Disposable {
  /** The total length of all stalls so far. */
  stalledMs = 0;
  readonly #timer: ReturnType<typeof setInterval>;

  /** @param onStall is called after each stall, with its length */
  constructor(onStall?: (ms: number) => void) {
    let expectedMs = performance.now() + tickMs;
    this.#timer = setInterval(() => {
      const nowMs = performance.now();
      const ms = Math.round(nowMs - expectedMs);
      expectedMs = nowMs + tickMs;
      if (ms <= stallMsMin) return;
      this.stalledMs += ms;
      onStall?.(ms);
    }, tickMs);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

/** A clock and a counter of CPU waits. Every `Cluster` is one. */
export interface LoadSource {
  readonly clock: { nowNs(): number };
  /** The total time that processes have waited for a CPU. Absent in the simulator. */
  processorWaitMs?(): number;
}

/**
 * Starts an interval. Returns a function that reports the load from the start until it is called.
 * @param stalls omitted in the simulator, where stalls have no effect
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
