/** The action that sets the latency of a healthy network. */
import { LineError, type Line } from '../line.ts';

export interface LatencyAction {
  kind: 'latency';
  /** Each pair of nodes gets a one-way latency from this range. Without a range, the links have none. */
  rangeMs?: readonly [min: number, max: number];
}

function latency(line: Line): LatencyAction {
  if (line.has('none')) return { kind: 'latency' };
  const minMs = line.durationMs();
  const maxMs = line.has('to') ? line.durationMs() : minMs;
  if (maxMs < minMs) throw new LineError('the shorter latency comes first, as in "latency 5ms to 20ms"');
  return { kind: 'latency', rangeMs: [minMs, maxMs] };
}

/** Nodes owe progress under a lasting latency, so it is at most this share of their shortest election timeout. */
const timeoutShareMax = 0.2;

export function whyTooSlow(rangeMs: LatencyAction['rangeMs'], shortestTimeoutMs: number): string | undefined {
  const limitMs = Math.round(timeoutShareMax * shortestTimeoutMs);
  return rangeMs !== undefined && rangeMs[1] > limitMs
    ? `a lasting latency is at most ${limitMs} ms with these timeouts; use "delay" for more`
    : undefined;
}

export const networkVerbs = { latency };
