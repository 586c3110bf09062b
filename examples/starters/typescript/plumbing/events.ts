/** The time and the trace of events. Node's event loop already calls Raft for one event at a time. */
import { IS_TRACING } from './settings.ts';

/** Milliseconds on a clock that never goes back. */
export function now(): number {
  return performance.now();
}

/** Prints an optional trace line (docs/reference/trace.md). */
export function trace(kind: string, fields: object): void {
  if (IS_TRACING) console.log(JSON.stringify({ raft: kind, ...fields }));
}
