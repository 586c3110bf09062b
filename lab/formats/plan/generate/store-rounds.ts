/**
 * Ends the plan of an unmodified store with membership changes and a snapshot install. Such a store may never
 * accept a removed node again, and decides by itself when to compact. The rounds come last, so that the final reads
 * go through the new nodes and the installed snapshot.
 */
import type { Fault, FaultKind, Plan, RoundAction } from '../plan.ts';
import { changeOf, slow } from './fault-template.ts';
import { scheduleOf, slowdownOf, type StoreRounds } from './generate-plan.ts';
import { burst, cut, end, kill, named, sleep, step, until, type RoundStep } from './rounds/round.ts';

/** The rounds need a majority without one node, and room for their spares. */
export const storeRoundSizes = { min: 3, max: 14 };
/** How long a follower stays behind, at most. */
export const behindMsMax = 45_000;
/** A round takes as long as it needs. This is only its place in the schedule. */
const roundMs = 500;
/** A wrong member list must last for a second to count. */
const observedMs = 2_000;
const warmUpMs = 6_000;
/** Enough for a store that compacts after `snapshotEntries`, and keeps as many. */
const thresholdsBehind = 6;

type Rounds = Record<string, RoundStep[]>;

export function withStoreRounds(plan: Plan, store: StoreRounds, others: readonly FaultKind[]): Plan {
  const kinds = [...others, ...store.kinds];
  const hasChanges = store.kinds.includes('membership');
  // Without earlier faults, the snapshots would have no data yet.
  const isFirst = plan.schedule.every(({ fault }) => fault.kind === 'quiet');
  const warmUp = isFirst ? [step(burst('write', 'leader'), sleep(Math.min(warmUpMs, plan.durationMs)))] : [];
  const rounds = Object.entries({ 'warm-up': warmUp, ...roundsOf(plan, store, kinds) }).filter(
    ([, steps]) => steps.length > 0,
  );
  const fromMs = isFirst ? 0 : plan.durationMs;
  const added = scheduleOf(
    rounds.map(([round, steps], at) =>
      steps.map((each) => ({ ...each, round, afterMs: fromMs + at * roundMs, forMs: roundMs })),
    ),
    'r',
  );
  const spares = hasChanges && store.hasSpares ? [1, 2].map((n) => `n${plan.voters.length + n}`) : [];
  const needs = [
    ...(hasChanges ? ['change:add', 'change:remove'] : []),
    ...(store.kinds.includes('fall-behind') ? ['snapshot-installs'] : []),
  ];
  return {
    ...plan,
    nodes: [...plan.nodes, ...spares],
    durationMs: Math.max(plan.durationMs, fromMs + rounds.length * roundMs),
    schedule: [...plan.schedule, ...added].toSorted((a, b) => a.afterMs - b.afterMs),
    coverage: [
      ...plan.coverage.filter(({ name }) => !needs.includes(name)),
      ...needs.map((name) => ({ name, atLeast: name === 'snapshot-installs' ? 1 : 2 })),
    ],
  };
}

function roundsOf(plan: Plan, { hasSpares, lists }: StoreRounds, kinds: readonly FaultKind[]): Rounds {
  const ms = (usualMs: number): number => Math.ceil(usualMs * slowdownOf({ times: plan }));
  const only = (kind: FaultKind, ...steps: RoundStep[]): RoundStep[] => (kinds.includes(kind) ? steps : []);
  const written = until('write', ms(300));
  const changed = until('done', Math.max(1_000, ms(200)));
  const add: Fault = { ...changeOf('add', 'spare'), stays: true };
  // Without spares, the removed node is added again at the end of its round.
  const remove = (target: string): Fault => ({
    ...changeOf('remove', target),
    ...(hasSpares && { stays: true }),
  });
  const writes = thresholdsBehind * plan.snapshotEntries;
  const heal = [end('away'), written];
  const behind = (target: string, ...next: RoundAction[]): RoundStep[] =>
    only(
      'fall-behind',
      step({ kind: 'fall-behind', target, cut: 'close', writes }, until('done', behindMsMax), ...next),
    );
  const restart = (target: string): RoundStep[] =>
    only('kill', named('down', kill(target), end('down'), written, sleep(observedMs)));
  if (!kinds.includes('membership')) return { 'snapshot-install': behind('followers:1') };
  // Some stores remove only followers, and the lab may not know who leads. This is skipped after a removal.
  const depose = step(cut('like:removed'), written);
  const removeLeader = [named('removed', remove('leader'), changed), depose];
  if (!hasSpares)
    return {
      'remove-follower': [named('removed', remove('followers:1'), changed), depose],
      'remove-leader': removeLeader,
      'restart-after-changes': restart('all'),
      'snapshot-install': behind('followers:1'),
    };
  return {
    'add-node': [...only('latency', step(slow('leader', 20))), step(add, changed)],
    'remove-leader': removeLeader,
    'restart-after-changes': restart('all'),
    // Only a member list can settle a change whose response is lost.
    'add-during-election': [
      step(add, sleep(500)),
      ...(lists ? only('partition', step(cut('leader'), written)) : []),
    ],
    // The follower learns of this change only from the snapshot.
    'remove-during-partition': [
      named('away', cut('followers:1')),
      named('removed', remove('followers:1'), changed, ...(kinds.includes('fall-behind') ? [] : heal)),
      ...behind('like:away', ...heal),
      depose,
    ],
    'restart-leader': restart('leader'),
  };
}
