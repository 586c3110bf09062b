/** Which scenarios every default run has, and from which its seed chooses the rest. */
import type { Random } from '@raft-lab/workloads';
import { combine, faultsFor, type FaultName } from './combine.ts';
import { builtIn, type Abilities, type ScenarioSource } from './source.ts';
import { statesFor, type StateName } from './states.ts';

/** The first of these scenarios that the cluster can run is taken. */
export type Alternatives = readonly ScenarioSource[];

/**
 * Whatever finds the most bugs per second comes first. Changes of several voters come late, because the checks of the
 * messages must then accept the smaller majority for the rest of the run.
 */
export function coreScenarios(nodes: number, abilities: Abilities, timeoutMs: number): Alternatives[] {
  const pair = (state: StateName, ...faults: FaultName[]): Alternatives =>
    [...faults, 'disconnect' as const].map((fault) => combine(state, fault, nodes, abilities));
  // A node whose messages the lab can read gets conformance tests for these rules.
  const withoutCapture = abilities.capture
    ? []
    : [
        ...electionsBeforeRepair(nodes, abilities),
        // A restart would rebuild a state machine that has applied the wrong entries.
        pair('overwritten'),
      ];
  return [
    builtIn('partitions/isolated-leader'),
    builtIn('clients/duplicates'),
    builtIn('partitions/minority-write'),
    builtIn('elections/single-voter'),
    builtIn('elections/restarted-voter'),
    builtIn('crashes/leader-loses-power'),
    pair('installed-snapshot', 'write-and-kill'),
    builtIn('elections/old-acknowledgements'),
    builtIn('elections/votes-of-several-terms'),
    ...withoutCapture,
    // No restart comes just before this, because a store may change its members through gossip.
    pair('joined', 'write-and-kill'),
    builtIn('crashes/followers-lose-power'),
    builtIn('clients/read-before-commit', {}, { 'by 0.2 timeouts': timeoutMs > 600 && 'by 120ms' }),
    builtIn('clients/slow-follower'),
    pair('even-voters'),
    staggeredKills(nodes),
    pair('reelected'),
    pair('leaving', 'partition'),
    builtIn('elections/stalled-disks'),
    builtIn('elections/concurrent-candidates'),
    ...(abilities.capture
      ? []
      : [
          builtIn('elections/slow-start'),
          combine('took-snapshot', 'kill', nodes, abilities),
          combine('lagging', 'leader-loss', nodes, abilities),
        ]),
    pair('receiving-snapshot'),
    builtIn('clients/late-requests'),
    builtIn('clients/late-heartbeat-responses'),
    builtIn('partitions/asymmetric-partition'),
    pair('missed-change'),
    [builtIn('crashes/full-disks'), builtIn('crashes/restart-all', { nodesMin: 1 })],
    pair('overwritten', 'write-and-power-cut', 'write-and-kill'),
    builtIn('membership/change-before-commit'),
    builtIn('membership/partition-during-membership-change'),
    builtIn('membership/split-while-joint'),
    builtIn('membership/no-new-majority'),
    builtIn('membership/outgoing-voters-ahead'),
    builtIn('membership/inherited-change'),
  ].map((each) => [each].flat());
}

/** Of three nodes, only two return. No partition can favour the short log then, so it gets a head start. */
function staggeredKills(nodes: number): ScenarioSource {
  const ofThree = {
    'isolate apart from rest\n': '',
    'restart short rest\nsleep 2': 'restart short\nrestart rest\nsleep 3',
  };
  return builtIn('crashes/staggered-kills', { nodesMin: 3 }, nodes > 3 ? {} : ofThree);
}

function electionsBeforeRepair(nodes: number, abilities: Abilities): ScenarioSource[] {
  const states = ['missed-election', 'diverged', 'missed-promotion'] as const;
  return states.map((state) => combine(state, 'leader-loss', nodes, abilities));
}

/** These take a store long, or show little without its messages and sessions. It gets them if the core leaves time. */
export const optionalForStores: readonly string[] = [
  'missed-change/disconnect',
  'took-snapshot/kill',
  'lagging/leader-loss',
  'elections/slow-start',
  'elections/concurrent-candidates',
  'clients/late-requests',
];

/** Ends a run. The property `available` needs one majority to last for longer than the limit for recovery. */
export function longOutage(recoverWithinMs: number): ScenarioSource {
  return builtIn('partitions/long-outage', {}, { '5200ms': `${recoverWithinMs + 200}ms` });
}

/** Returns the scenarios outside the core that consecutive seeds take in turn. */
export function furtherScenarios(nodes: number, abilities: Abilities): ScenarioSource[] {
  return [
    builtIn('snapshots/power-cuts'),
    builtIn('membership/unaware-voter', { needs: ['contract'] }),
    builtIn('partitions/bridge'),
    builtIn('snapshots/late-copy'),
    builtIn('membership/removed-successor'),
    builtIn('crashes/restart-all', { nodesMin: 1 }),
    builtIn('elections/long-tail'),
    builtIn('membership/restart-among-removed', { needs: ['contract'] }),
    builtIn('clients/retries-after-snapshot'),
    ...(abilities.capture ? electionsBeforeRepair(nodes, abilities) : []),
    builtIn('snapshots/partition-during-snapshot-install'),
    builtIn('membership/split-entering-joint'),
    builtIn('membership/repeated-change', { needs: ['contract'] }),
    builtIn('crashes/read-only-disks'),
    builtIn('membership/sole-voter', { nodesMax: 3, needs: ['spares', 'list'] }),
  ];
}

/** Returns every state once, in random order, each with its faults in random order. */
export function shuffledPairs(nodes: number, abilities: Abilities, random: Random): Alternatives[] {
  const states = statesFor(nodes, abilities);
  const shuffled = <Item>(items: readonly Item[]): Item[] => random.sample(items, items.length);
  return shuffled(Object.keys(states) as StateName[]).map((state) =>
    shuffled(faultsFor(states[state])).map((fault) => combine(state, fault, nodes, abilities)),
  );
}
