/**
 * Extracts the lab's stalls and the machine's CPU waits from a history. `lab/support/overload.ts` uses them
 * to decide whether the machine was overloaded.
 */
import { extendedLimitMs, isExtremeLoad, type Load } from '../../support/overload.ts';
import type { HistoryEvent } from './history.ts';

interface Span {
  readonly fromNs: number;
  readonly toNs: number;
}

/** A stall of the lab's event loop. */
export interface Lag extends Span {
  readonly index: number;
}

/** One measurement interval, and the time (`ms`) that processes on the machine waited for a CPU during it. */
interface CpuWait extends Span {
  readonly ms: number;
  readonly isExtreme?: boolean;
}

export interface Delays {
  readonly lags: readonly Lag[];
  readonly processorWaits: readonly CpuWait[];
}

/**
 * How often CPU waits are recorded. Each `processor-wait` event covers the interval that ends at its time.
 */
export const waitReportIntervalMs = 1_000;

export function delaysOf(history: readonly HistoryEvent[]): Delays {
  const lags: Lag[] = [];
  const processorWaits: CpuWait[] = [];
  for (const event of history) {
    if (event.f === 'lag')
      lags.push({ index: event.index, fromNs: event.time - event.value.ms * 1e6, toNs: event.time });
    else if (event.f === 'processor-wait')
      processorWaits.push({
        ms: event.value.ms,
        ...(isExtremeLoad(event.value.loadPerCore ?? 0) && { isExtreme: true }),
        fromNs: event.time - waitReportIntervalMs * 1e6,
        toNs: event.time,
      });
  }
  return { lags, processorWaits };
}

/**
 * Returns the machine's load during `span`. Each measurement of CPU waits contributes at most as much time as
 * its interval overlaps the span.
 */
export function loadDuring({ lags, processorWaits }: Delays, span: Span): Load {
  return {
    ms: (span.toNs - span.fromNs) / 1e6,
    cpuWaitMs: processorWaits.reduce((sum, wait) => sum + Math.min(wait.ms, overlapMs(span, wait)), 0),
    stalledMs: lags.reduce((sum, lag) => sum + overlapMs(span, lag), 0),
  };
}

/**
 * Returns whether `span` exceeds `limitMs`, even after allowing for an overloaded machine. The limit must be
 * exceeded between two stalls of the lab, or before or after them, because the nodes may stall when the lab
 * does. A second of extreme load counts as a stall. Time spent waiting for a CPU is added to the limit.
 */
export function exceededLimit({ lags, processorWaits }: Delays, span: Span, limitMs: number): boolean {
  const stalls = [...lags, ...processorWaits.filter(({ isExtreme }) => isExtreme === true)]
    .filter(({ fromNs, toNs }) => toNs > span.fromNs && fromNs < span.toNs)
    .toSorted((a, b) => a.fromNs - b.fromNs);
  let endNs = span.fromNs;
  const starts = [endNs, ...stalls.map(({ toNs }) => (endNs = Math.max(endNs, toNs)))];
  return starts.some((fromNs, i) => {
    const toNs = stalls[i]?.fromNs ?? span.toNs;
    const { cpuWaitMs } = loadDuring({ lags: [], processorWaits }, { fromNs, toNs });
    return toNs - fromNs >= extendedLimitMs(limitMs, cpuWaitMs) * 1e6;
  });
}

/** Returns the number of stalls and CPU waits that were recorded during the span. */
export function delaysWithin({ lags, processorWaits }: Delays, { fromNs, toNs }: Span): number {
  return [...lags, ...processorWaits].filter((delay) => delay.toNs >= fromNs && delay.toNs <= toNs).length;
}

/** Returns the first stall that overlaps the span. */
export function lagWithin({ lags }: Delays, { fromNs, toNs }: Span): Lag | undefined {
  return lags.find((lag) => lag.toNs >= fromNs && lag.fromNs <= toNs);
}

function overlapMs(a: Span, b: Span): number {
  return Math.max(0, Math.min(a.toNs, b.toNs) - Math.max(a.fromNs, b.fromNs)) / 1e6;
}
