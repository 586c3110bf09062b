/**
 * Describes the coverage requirements that a plan can have, and the node features that each one needs. A
 * coverage requirement is an event that must occur in the run, such as an election. `coverage.ts` lists them.
 */
import { lagWithin } from '../../formats/history/delays.ts';
import { cutDescriptions, shapeDescriptions } from '../../formats/plan/describe-fault.ts';
import { affectsDisks, faultTraits } from '../../formats/plan/plan.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { nothingToFix, type Skip } from '../../support/check-outcome.ts';
import { lacksTerms, type Facts } from '../facts/facts.ts';
import type { SkippedCheck } from '../property.ts';
import { withoutFeature, withoutStatusFields, withoutTerms } from './skips.ts';

const meanings = new Map([
  ...Object.entries({
    'operations-ok': 'successful operations',
    'scripted-writes': 'a successful write by the test itself',
    scenarios: 'a scenario reaches its state',
    elections: 'leader changes under load',
    failovers: 'a different voter is away while the others accept a write',
    'deposed-leaders': 'a read at a deposed leader after its successor has written',
    'snapshot-installs': 'a node catches up through a snapshot',
    'snapshot-installs:joiner': 'a new node catches up through a snapshot',
    'change:add': 'a voter is added',
    'change:remove': 'a voter is removed',
    'change:remove-leader': 'the leader is removed',
    'change:demote': 'a voter becomes a learner',
    'change:promote': 'a learner becomes a voter',
    'change:joint': 'several voters change at once',
    'fault:slicer': 'messages split into small chunks',
    'fault:fall-behind': 'a node misses entries that the other nodes compact',
    'fault:membership': 'a membership change is requested',
    'fault:transfer': 'a leadership transfer is requested',
    'fault:message': 'a single message is dropped, delayed or duplicated',
  }),
  ...Object.entries({ ...cutDescriptions, ...shapeDescriptions }).map(
    ([name, meaning]) => [`fault:partition:${name}`, meaning] as const,
  ),
]);

export function meaningOfRequirement(need: string): string | undefined {
  return meanings.get(need);
}

/**
 * Returns a requirement's name with its meaning, such as `change:joint (several voters change at once)`, or
 * only the name if that is self-explanatory.
 */
export function describeRequirement(need: string): string {
  const meaning = meaningOfRequirement(need);
  return meaning === undefined ? need : `${need} (${meaning})`;
}

/** Returns what the user can do about an unmet requirement. */
export function adviceOn(need: string): string {
  return need === 'scripted-writes'
    ? 'Let the test write a value, for example with cluster.writeAtLeader, or run random clients with runWorkload.'
    : 'Run longer (test --time), or with another seed.';
}

/** The node features that a coverage requirement needs, by the prefix of the requirement's name. */
const featuresNeeded: readonly (readonly [prefix: string, features: readonly string[]])[] = [
  ...Object.entries(faultTraits).flatMap(([kind, { feature }]) =>
    feature === null ? [] : [[`fault:${kind}`, [feature]] as const],
  ),
  ['change:joint', ['membership', 'joint']],
  ['change:', ['membership']],
  ['snapshot-installs:joiner', ['snapshot', 'membership']],
  ['snapshot-installs', ['snapshot']],
];

/**
 * Returns the disk faults of the plan that the cluster could not inject. Each is named `fault:<kind>`, like
 * its coverage requirement.
 */
export function skippedDiskRequirements({ plan, skippedDiskFaults }: Facts): SkippedCheck[] {
  if (skippedDiskFaults === undefined) return [];
  const { reason, remedy } = skippedDiskFaults;
  const kinds = new Set(plannedFaults(plan).flatMap((fault) => (affectsDisks(fault) ? [fault.kind] : [])));
  return [...kinds].toSorted().map((kind) => ({ name: `fault:${kind}`, reason, remedy }));
}

const installsUnseen: Skip = {
  reason: 'the adapter does not say how to recognise a snapshot install',
  remedy: 'Name the log line or the status field (docs/reference/yaml-adapter.md).',
};

const neverInstalled: Skip = {
  reason: 'no follower was seen to need a snapshot',
  remedy:
    "Lower the store's snapshot threshold and the number of entries that it keeps to about 100, and its snapshot interval to a second. Check also the adapter's log line or status field.",
};

/** A rising snapshot index proves no install, because a node also takes snapshots of its own. */
export function seesInstalls({ logsInstalls, history }: Pick<Facts, 'logsInstalls' | 'history'>): boolean {
  return (
    logsInstalls === true ||
    history.some(
      ({ f, value }) =>
        (f === 'status' || f === 'partial-status') && value.status.snapshotsInstalled !== undefined,
    )
  );
}

/**
 * Returns why these nodes or this machine cannot meet a coverage requirement. Returns undefined if they can
 * meet it, or if the features of the nodes are unknown.
 */
export function skipOfRequirement(facts: Facts, need: string): Skip | undefined {
  const { plan, polls, features, phases } = facts;
  const diskFault = skippedDiskRequirements(facts).find(({ name }) => name === need);
  if (diskFault !== undefined) return diskFault;
  if (lacksTerms(facts) && (need === 'elections' || need === 'deposed-leaders')) return withoutTerms;
  if (polls.length + facts.partialPolls.length === 0) return undefined;
  if (need === 'deposed-leaders') {
    // This requirement needs an old leader that is still in office after its successor has written. That
    // cannot happen if every leader steps down in time, so skip the requirement. Keep it only if the lab
    // stalled, because the lab may then have overlooked such a leader.
    const faults = phases.get('faults') ?? { fromNs: 0, toNs: Infinity };
    return lagWithin(facts, faults) === undefined
      ? {
          reason: 'every leader stepped down in time, so none could serve a stale read',
          remedy: nothingToFix,
        }
      : undefined;
  }
  if (
    need === 'snapshot-installs' &&
    !facts.guarantees.keepsSizeLimits &&
    (plan.scenarios !== undefined || plan.schedule.some(({ fault }) => 'writes' in fault))
  )
    return seesInstalls(facts) ? neverInstalled : installsUnseen;
  const needed = featuresNeeded.find(([prefix]) => need.startsWith(prefix))?.[1] ?? [];
  const absent = needed.find((feature) => !features.has(feature));
  if (absent !== undefined) return withoutFeature(absent, facts);
  return need.startsWith('snapshot-installs') && !seesInstalls(facts)
    ? withoutStatusFields('snapshotsInstalled', facts)
    : undefined;
}
