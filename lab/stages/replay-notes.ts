import type { HistoryEvent } from '../formats/history/history.ts';
import { setupOf } from '../formats/history/setup.ts';
import { fallbackId } from '../run/nemesis/disks.ts';
import type { Pins } from '../run/nemesis/pins.ts';
import { affectsDisks, followsEvents, type Plan } from '../formats/plan/plan.ts';

/** Maximum number of differences from the recorded run that the report lists. */
const remarksMax = 5;

/**
 * Returns notes for the report on how closely a replay matched the recorded run: how many faults hit the same
 * nodes, and which plan steps differed.
 */
export function replayNotes(
  run: string,
  pins: Pins,
  history: readonly HistoryEvent[],
  { schedule, scenarios }: Pick<Plan, 'schedule' | 'scenarios'> = { schedule: [] },
): string[] {
  const targets =
    scenarios !== undefined || schedule.some(followsEvents)
      ? 'targets or, if they follow events, on the nodes in the same roles'
      : 'targets';
  const { skippedDiskFaults } = setupOf(history);
  const remarks: string[] = [];
  let pinned = 0;
  /**
   * The plan steps that these notes do not count. If this machine cannot inject a disk fault, the step is
   * skipped or replaced by a plain kill. The verdict already reports that.
   */
  const uncounted = new Set<string>();
  for (const event of history) {
    if (event.process !== 'nemesis') continue;
    const { step, stage, fault, reason } = event.value;
    if (skippedDiskFaults !== undefined && affectsDisks(fault)) uncounted.add(step).add(fallbackId(step));
    if (uncounted.has(step)) continue;
    const pin = pins.get(step);
    if (stage === 'in-force' && pin !== undefined) pinned += 1;
    if (stage === 'in-force' && pin === undefined)
      remarks.push(`step ${step} was not reached in the recorded run, so a new target was chosen`);
    if (stage === 'skipped' && pin?.kind === 'resolved')
      remarks.push(`step ${step} was skipped: ${reason ?? 'no reason was given'}`);
    if (stage === 'begins' && reason !== undefined) remarks.push(`step ${step}: ${reason}`);
  }
  const recorded = [...pins].filter(([step, { kind }]) => kind === 'resolved' && !uncounted.has(step)).length;
  return [
    `Replay of ${run}: ${pinned} of its ${recorded} faults were injected again, with the same ${targets}${uncounted.size > 0 ? ' (not counting disk faults)' : ''}.`,
    ...(remarks.length === 0 ? [] : [`${sentenceOf(firstOf(remarks))}.`]),
  ];
}

function firstOf(remarks: readonly string[]): readonly string[] {
  const more = remarks.length - remarksMax;
  return more > 0 ? [...remarks.slice(0, remarksMax), `and ${more} more such steps in the history`] : remarks;
}

function sentenceOf(remarks: readonly string[]): string {
  const text = remarks.join('; ');
  return text.charAt(0).toUpperCase() + text.slice(1);
}
