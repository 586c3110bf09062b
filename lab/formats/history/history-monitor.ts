/** Checks the operations of a history for linearizability, one event at a time. */
import { registersMonitor, type LiveViolation } from '@raft-lab/workloads';
import type { HistoryEvent } from './history.ts';
import { isClientEvent } from './operations.ts';

/** Returns a violation at the first event that causes one. */
export type HistoryMonitor = (event: HistoryEvent) => LiveViolation | undefined;

/** Only later events tell what a local read had to return, so the monitor leaves such reads to the final check. */
export function historyMonitor(): HistoryMonitor {
  const monitor = registersMonitor();
  let hasLocalReads = false;
  return (event) => {
    if (event.f === 'setup') hasLocalReads = event.value.localReads !== undefined;
    return isClientEvent(event) && !(hasLocalReads && event.f === 'read') ? monitor.see(event) : undefined;
  };
}
