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

export const networkVerbs = { latency };
