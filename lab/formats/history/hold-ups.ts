/** When the machine took time from the nodes, or from the lab that looks at them. */
import { fairLimitMs } from '../../support/fair-limit.ts';
import type { HistoryEvent } from './history.ts';

interface Span {
  readonly fromNs: number;
  readonly toNs: number;
}

/** The lab's own event loop stood still. */
export interface Lag extends Span {
  readonly index: number;
}

/** A time of a second, and how long something on the lab's machine waited for a processor in it. */
interface ProcessorWait extends Span {
  readonly ms: number;
}

export interface Delays {
  readonly lags: readonly Lag[];
  readonly processorWaits: readonly ProcessorWait[];
}

/** Waits for a processor are told so often, each time for the time since the last time. */
export const waitReportIntervalMs = 1_000;

export function delaysOf(history: readonly HistoryEvent[]): Delays {
  return {
    lags: history.flatMap(({ index, time, ...event }) =>
      event.f === 'lag' ? [{ index, fromNs: time - event.value.ms * 1e6, toNs: time }] : [],
    ),
    processorWaits: history.flatMap(({ time, ...event }) =>
      event.f === 'processor-wait'
        ? [{ ms: event.value.ms, fromNs: time - waitReportIntervalMs * 1e6, toNs: time }]
        : [],
    ),
  };
}

/**
 * Whether something that takes at most `limitMs` on an idle machine certainly had its time. If the lab stood
 * still, so may the nodes have, and they begin anew: the time has to lie between two standstills. It is
 * longer by the time that processes waited for a processor, up to a limit.
 */
export function hadTime({ lags, processorWaits }: Delays, span: Span, limitMs: number): boolean {
  const within = lags.filter(({ fromNs, toNs }) => toNs > span.fromNs && fromNs < span.toNs);
  const begins = [span.fromNs, ...within.map(({ toNs }) => toNs)];
  const ends = [...within.map(({ fromNs }) => fromNs), span.toNs];
  return begins.some((fromNs, at) => {
    const steady = { fromNs, toNs: ends[at] ?? span.toNs };
    const waits = processorWaits.map((wait) => Math.min(wait.ms, overlapMs(steady, wait)));
    const waitedMs = waits.reduce((sum, ms) => sum + ms, 0);
    return steady.toNs - steady.fromNs >= fairLimitMs(limitMs, waitedMs) * 1e6;
  });
}

/** How many times the machine was short of time: each time that is on record counts as one. */
export function delaysWithin({ lags, processorWaits }: Delays, { fromNs, toNs }: Span): number {
  return [...lags, ...processorWaits].filter((one) => one.toNs >= fromNs && one.toNs <= toNs).length;
}

/** A standstill of the lab that touches the time, if there was one. */
export function lagWithin({ lags }: Delays, { fromNs, toNs }: Span): Lag | undefined {
  return lags.find((lag) => lag.toNs >= fromNs && lag.fromNs <= toNs);
}

function overlapMs(one: Span, other: Span): number {
  return Math.max(0, Math.min(one.toNs, other.toNs) - Math.max(one.fromNs, other.fromNs)) / 1e6;
}
