/** The needs that a plan may have (`coverage.ts` lists them): their meanings, and the features they take. */
import type { Skip } from '../support/check-outcome.ts';
import { cutWords, shapeWords } from '../formats/plan/describe-fault.ts';
import { concernsDisks } from '../formats/plan/plan.ts';
import type { Facts } from './facts/facts.ts';
import { lagWithin } from '../formats/history/hold-ups.ts';
import type { SkippedCheck } from './property.ts';
import { withoutFeature, withoutStatusFields } from './skips.ts';

const meanings = new Map([
  ...Object.entries({
    'operations-ok': 'answered operations',
    elections: 'changes of leader under load',
    'deposed-leaders': 'a leader is read from when its successor has written',
    'snapshot-installs': 'a node brought up to date by a snapshot',
    'snapshot-installs:joiner': 'a new node brought up to date by a snapshot',
    'change:add': 'a new voter',
    'change:remove': 'a voter leaves',
    'change:remove-leader': 'the leader leaves',
    'change:demote': 'a voter becomes a learner',
    'change:promote': 'a learner becomes a voter',
    'change:joint': 'several voters change at once',
    'fault:slicer': 'messages in small pieces',
    'fault:fall-behind': 'a node misses what the others compact',
    'fault:membership': 'a change of the configuration asked for',
    'fault:transfer': 'a leader asked to hand over',
    'fault:message': 'a single message lost, held back or repeated',
  }),
  ...Object.entries({ ...cutWords, ...shapeWords }).map(
    ([name, meaning]) => [`fault:partition:${name}`, meaning] as const,
  ),
]);

export function meaningOfNeed(need: string): string | undefined {
  return meanings.get(need);
}

/** `change:joint (several voters change at once)`, and only `fault:kill` if that says enough. */
export function describeNeed(need: string): string {
  const meaning = meaningOfNeed(need);
  return meaning === undefined ? need : `${need} (${meaning})`;
}

/** By how the name of a need begins. */
const featuresNeeded: readonly (readonly [beginning: string, features: readonly string[]])[] = [
  ['fault:membership', ['membership']],
  ['change:joint', ['membership', 'joint']],
  ['change:', ['membership']],
  ['fault:fall-behind', ['snapshot']],
  ['fault:snapshot', ['snapshot']],
  ['fault:transfer', ['transfer']],
  ['fault:message', ['rpc']],
  ['snapshot-installs:joiner', ['snapshot', 'membership']],
  ['snapshot-installs', ['snapshot']],
];

/** The disk faults of the plan that the cluster could not inject, under the names of their needs. */
export function skippedDiskNeeds({ plan, skippedDiskFaults }: Facts): SkippedCheck[] {
  if (skippedDiskFaults === undefined) return [];
  const { reason, remedy } = skippedDiskFaults;
  const kinds = new Set(plan.schedule.flatMap(({ fault }) => (concernsDisks(fault) ? [fault.kind] : [])));
  return [...kinds].toSorted().map((kind) => ({ name: `fault:${kind}`, reason, remedy }));
}

/** Why these nodes or this machine cannot meet a need; undefined if they can, or if their features are unknown. */
export function lackingFor(facts: Facts, need: string): Skip | undefined {
  const { polls, features, phases } = facts;
  const diskFault = skippedDiskNeeds(facts).find(({ name }) => name === need);
  if (diskFault !== undefined) return diskFault;
  if (polls.length === 0) return undefined;
  if (need === 'deposed-leaders') {
    // A leader may well step down before another one writes; but if the lab stood still, the reason is
    // unknown.
    const faults = phases.get('faults') ?? { fromNs: 0, toNs: Infinity };
    return lagWithin(facts, faults) === undefined
      ? {
          reason: 'every leader stepped down in time',
          remedy: 'None is needed: such a leader serves no stale read.',
        }
      : undefined;
  }
  const needed = featuresNeeded.find(([beginning]) => need.startsWith(beginning))?.[1] ?? [];
  const absent = needed.find((feature) => !features.has(feature));
  if (absent !== undefined) return withoutFeature(absent);
  const isCounted = polls.some(({ status }) => status.snapshotsInstalled !== undefined);
  return need.startsWith('snapshot-installs') && !isCounted
    ? withoutStatusFields('snapshotsInstalled')
    : undefined;
}
