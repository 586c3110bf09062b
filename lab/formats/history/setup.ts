/**
 * Reads what a run recorded about its cluster: which proxy it used, and whether it was unable to capture
 * messages or to inject disk faults.
 */
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import { affectsDisks } from '../plan/plan.ts';
import type { HistoryEvent } from './history.ts';

export type RunSetup = Extract<HistoryEvent, { f: 'setup' }>['value'];

export function setupOf(history: readonly HistoryEvent[]): RunSetup {
  // A second event replaces the first if the nodes have started only without the recorder.
  const recorded = history.findLast((event) => event.f === 'setup');
  if (recorded !== undefined) return recorded.value;
  // Histories from earlier releases have no `setup` event. They record a disk fault that could not be
  // injected as if it were active (stage `in-force`), but with a `reason` that says why it was not injected.
  const cause = history
    .filter((event) => event.process === 'nemesis')
    .find(
      ({ value }) => affectsDisks(value.fault) && value.stage === 'in-force' && value.reason !== undefined,
    )?.value.reason;
  return cause === undefined ? {} : { skippedDiskFaults: { ...withoutDiskFaults(cause), required: false } };
}
