/**
 * Extracts the lab's stalls and the machine's CPU waits from a history. `lab/support/overload.ts` uses them
 * to decide whether the machine was overloaded.
 */
import {
  cpuWaitMsMin,
  extendedLimitMs,
  isExtremeLoad,
  isFlood,
  isSpinning,
  longLimit,
  spinningLimitMs,
  wasOverloaded,
  type Load,
} from '../../support/overload.ts';
import type { HistoryEvent } from './history.ts';

interface Span {
  readonly fromNs: number;
  readonly toNs: number;
}

/** A stall of the lab's event loop. */
interface Lag extends Span {
  readonly index: number;
}

/** One measurement interval, and the time (`ms`) that processes on the machine waited for a CPU during it. */
interface CpuWait extends Span {
  readonly ms: number;
  readonly isExtreme?: boolean;
  /** The CPU time of the nodes, if no write succeeded. */
  readonly nodesCpuMs?: number | undefined;
}

export interface Delays {
  readonly lags: readonly Lag[];
  readonly processorWaits: readonly CpuWait[];
  /** The intervals between two `usage` events in which the nodes flooded their links. */
  readonly floods?: readonly Span[];
}

/**
 * How often CPU waits are recorded. Each `processor-wait` event covers the interval that ends at its time.
 */
export const waitReportIntervalMs = 1_000;

export function delaysOf(history: readonly HistoryEvent[]): Delays {
  const tracker = new DelayTracker();
  for (const event of history) tracker.take(event);
  const { lags, processorWaits, floods } = tracker;
  return { lags, processorWaits, floods };
}

type UsageEvent = Extract<HistoryEvent, { f: 'usage' }>;

/** Collects the delays of a history, one event at a time. */
export class DelayTracker implements Delays {
  readonly lags: Lag[] = [];
  readonly processorWaits: CpuWait[] = [];
  readonly floods: Span[] = [];
  #usage: UsageEvent | undefined;

  take(event: HistoryEvent): void {
    if (event.f === 'lag')
      this.lags.push({ index: event.index, fromNs: event.time - event.value.ms * 1e6, toNs: event.time });
    else if (event.f === 'processor-wait')
      this.processorWaits.push({
        ms: event.value.ms,
        nodesCpuMs: event.value.nodesCpuMs,
        ...(isExtremeLoad(event.value.loadPerCore ?? 0) && { isExtreme: true }),
        fromNs: event.time - waitReportIntervalMs * 1e6,
        toNs: event.time,
      });
    else if (event.f === 'usage') this.#takeUsage(event);
  }

  #takeUsage(event: UsageEvent): void {
    const { time: fromNs, value: before } = this.#usage ?? event;
    this.#usage = event;
    const bytes = Object.entries(event.value.peerBytesSent).reduce(
      (sum, [node, count]) => sum + Math.max(0, count - (before.peerBytesSent[node] ?? 0)),
      0,
    );
    if (isFlood(bytes, (event.time - fromNs) / 1e6)) this.floods.push({ fromNs, toNs: event.time });
  }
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

function showsSpinning({ nodesCpuMs, isExtreme, toNs }: CpuWait, { floods = [] }: Delays): boolean {
  if (nodesCpuMs === undefined || isExtreme === true) return false;
  return (
    isSpinning(nodesCpuMs, waitReportIntervalMs) ||
    floods.some((flood) => flood.fromNs < toNs && toNs <= flood.toNs)
  );
}

/** Returns whether the machine was overloaded, apart from the CPU waits during which the nodes were spinning. */
export function wasOverloadedByOthers(delays: Delays, span: Span): boolean {
  const others = delays.processorWaits.filter((wait) => !showsSpinning(wait, delays));
  return wasOverloaded(loadDuring({ lags: delays.lags, processorWaits: others }, span));
}

/** Returns for how long the nodes were spinning during `span`, without the seconds in which the lab stalled. */
export function spinningMs(delays: Delays, span: Span): number {
  return delays.processorWaits
    .filter((wait) => overlapMs(span, wait) > 0 && showsSpinning(wait, delays))
    .filter((wait) => delays.lags.every((lag) => overlapMs(lag, wait) === 0))
    .reduce((sum, wait) => sum + overlapMs(span, wait), 0);
}

/**
 * Returns whether `span` exceeds `limitMs`, even after allowing for an overloaded machine. The limit must be
 * exceeded between two stalls of the lab, or before or after them, because the nodes may stall when the lab
 * does. A second of extreme load counts as a stall. Time spent waiting for a CPU is added to the limit. Nodes that
 * spin have had their time, so neither CPU waits nor occasional stalls excuse them beyond `spinningLimitMs`.
 */
export function exceededLimit(delays: Delays, span: Span, limitMs: number): boolean {
  if (spinningMs(delays, span) >= spinningLimitMs(limitMs) && !wasOverloadedByOthers(delays, span))
    return true;
  const { lags, processorWaits } = delays;
  const stalls = [...lags, ...processorWaits.filter(({ isExtreme }) => isExtreme === true)]
    .filter(({ fromNs, toNs }) => toNs > span.fromNs && fromNs < span.toNs)
    .toSorted((a, b) => a.fromNs - b.fromNs);
  let endNs = span.fromNs;
  const starts = [endNs, ...stalls.map(({ toNs }) => (endNs = Math.max(endNs, toNs)))];
  const stretches = starts.map((fromNs, i) => {
    const toNs = stalls[i]?.fromNs ?? span.toNs;
    const { cpuWaitMs } = loadDuring({ lags: [], processorWaits }, { fromNs, toNs });
    return { ns: toNs - fromNs, cpuWaitMs };
  });
  if (stretches.some(({ ns, cpuWaitMs }) => ns >= extendedLimitMs(limitMs, cpuWaitMs) * 1e6)) return true;
  const freeMs = stretches.reduce(
    (sum, { ns, cpuWaitMs }) => sum + Math.max(0, ns / 1e6 - cpuWaitMs - longLimit.afterStallMs),
    0,
  );
  return limitMs >= longLimit.msMin && freeMs >= limitMs;
}

/** Returns the number of stalls and CPU waits that were recorded during the span. */
export function delaysWithin({ lags, processorWaits }: Delays, { fromNs, toNs }: Span): number {
  const waits = processorWaits.filter(({ ms }) => ms >= cpuWaitMsMin);
  return [...lags, ...waits].filter((delay) => delay.toNs >= fromNs && delay.toNs <= toNs).length;
}

/** Returns the first stall that overlaps the span. */
export function lagWithin({ lags }: Delays, { fromNs, toNs }: Span): Lag | undefined {
  return lags.find((lag) => lag.toNs >= fromNs && lag.fromNs <= toNs);
}

function overlapMs(a: Span, b: Span): number {
  return Math.max(0, Math.min(a.toNs, b.toNs) - Math.max(a.fromNs, b.fromNs)) / 1e6;
}
