/** Gives the histories of earlier releases the `setup` event that today's runs record. */
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import type { HistoryEvent } from '../history/history.ts';
import type { RunSetup } from '../history/setup.ts';
import { affectsDisks } from '../plan/plan.ts';

export function migrateHistory(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  if (events.some(({ f }) => f === 'setup'))
    return events.map((event) =>
      event.f === 'setup' ? { ...event, value: migrateSetup(event.value) } : event,
    );
  // Before that event existed, a disk fault that could not be injected was recorded as active, but with a reason.
  const cause = events
    .filter((event) => event.process === 'nemesis')
    .find(
      ({ value }) => affectsDisks(value.fault) && value.stage === 'in-force' && value.reason !== undefined,
    )?.value.reason;
  if (cause === undefined) return events;
  const value = { skippedDiskFaults: { ...withoutDiskFaults(cause), required: false } };
  // The event comes last, because stored results refer to the others by their indexes.
  const time = events.at(-1)?.time ?? 0;
  return [...events, { index: events.length, time, process: 'observer', type: 'info', f: 'setup', value }];
}

/** Up to version 0.9, `hasAdapter` also meant that the nodes declared nothing, and owed progress during a pause. */
function migrateSetup(setup: RunSetup): RunSetup {
  return setup.hasAdapter === true ? { declares: [], checksPauses: true, ...setup } : setup;
}
