/**
 * Reads what a run recorded about its cluster: which proxy it used, and whether it was unable to capture
 * messages or to inject disk faults.
 */
import type { HistoryEvent } from './history.ts';

export type RunSetup = Extract<HistoryEvent, { f: 'setup' }>['value'];

export function setupOf(history: readonly HistoryEvent[]): RunSetup {
  // A second event replaces the first if the nodes have started only without the recorder.
  return history.findLast((event) => event.f === 'setup')?.value ?? {};
}
