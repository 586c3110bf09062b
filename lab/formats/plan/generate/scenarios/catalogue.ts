/** Which scenarios every default run has, and from which its seed chooses the rest. */
import type { Opening } from '../../../../scenario/generate/draw-episode.ts';
import { Chooser, type ScenarioLimits } from './chooser.ts';
import { builtIn, type Abilities, type Alternatives, type ScenarioSource } from './source.ts';
import { adaptationsFor, stateScenarios, type StateName } from './states.ts';

/**
 * Whatever finds the most bugs per second comes first. Changes of several voters come late, because the checks of the
 * messages must then accept the smaller majority for the rest of the run.
 */
export function coreScenarios(nodes: number, abilities: Abilities, timeoutMs: number): Alternatives[] {
  const adaptations = adaptationsFor(nodes, abilities);
  const after = (state: StateName, ...faults: string[]): Alternatives =>
    faults.map((fault) => builtIn(`${state}/${fault}`, {}, adaptations[state]));
  // A node whose messages the lab can read gets conformance tests for these rules.
  const withoutCapture = abilities.capture
    ? []
    : [
        ...electionsBeforeRepair(nodes, abilities),
        // A restart would rebuild a state machine that has applied the wrong entries.
        after('overwritten', 'disconnect'),
      ];
  return [
    builtIn('partitions/isolated-leader'),
    builtIn('clients/duplicates'),
    builtIn('partitions/minority-write'),
    builtIn('elections/single-voter'),
    builtIn('elections/restarted-voter'),
    builtIn('crashes/leader-loses-power'),
    after('installed-snapshot', 'write-and-kill', 'disconnect'),
    builtIn('elections/old-acknowledgements'),
    builtIn('elections/votes-of-several-terms'),
    ...withoutCapture,
    // These five need no captured messages. Whether a node with the contract has any is known only once it runs.
    builtIn('elections/two-candidates', { isOdd: true }),
    builtIn('elections/figure-8', { isOdd: true }),
    builtIn('elections/vote-across-restart', { isOdd: true }),
    builtIn('elections/late-votes', { needs: ['contract'] }),
    builtIn('elections/second-leadership', { isOdd: true, needs: ['contract'] }),
    // No restart comes just before this, because a store may change its members through gossip.
    after('joined', 'write-and-kill', 'disconnect'),
    builtIn('crashes/followers-lose-power'),
    builtIn('clients/read-before-commit', {}, { 'by 0.2 timeouts': timeoutMs > 600 && 'by 120ms' }),
    builtIn('clients/slow-follower'),
    after('even-voters', 'disconnect'),
    staggeredKills(nodes),
    after('reelected', 'disconnect'),
    after('leaving', 'partition'),
    builtIn('elections/stalled-disks'),
    ...(abilities.capture
      ? []
      : [builtIn('elections/slow-start'), after('took-snapshot', 'kill'), after('lagging', 'leader-loss')]),
    after('receiving-snapshot', 'disconnect'),
    builtIn('clients/late-requests'),
    builtIn('clients/late-heartbeat-responses'),
    builtIn('partitions/asymmetric-partition'),
    after('missed-change', 'disconnect'),
    [builtIn('crashes/full-disks'), builtIn('crashes/restart-all', { nodesMin: 1 })],
    after('overwritten', 'write-and-power-cut', 'write-and-kill', 'disconnect'),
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
  return states.map((state) => builtIn(`${state}/leader-loss`, {}, adaptationsFor(nodes, abilities)[state]));
}

/**
 * The scenarios that take a store long, or show little without its messages and sessions. A store gets them
 * in this order, if the core leaves time.
 */
export const optionalForStores: readonly string[] = [
  'elections/two-candidates',
  'elections/slow-start',
  'took-snapshot/kill',
  'lagging/leader-loss',
  'clients/late-requests',
  'missed-change/disconnect',
  'elections/figure-8',
  'elections/vote-across-restart',
  'elections/late-votes',
  'elections/second-leadership',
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
    builtIn('elections/concurrent-candidates'),
    builtIn('snapshots/partition-during-snapshot-install'),
    builtIn('membership/split-entering-joint'),
    builtIn('membership/repeated-change', { needs: ['contract'] }),
    builtIn('crashes/read-only-disks'),
    builtIn('membership/sole-voter', { nodesMax: 3, needs: ['spares', 'list'] }),
  ];
}

/** A run without the core begins with these, so that even a short one deposes a leader and restarts every node. */
export function firstScenarios(nodes: number, staggersKills: boolean): ScenarioSource[] {
  return [
    builtIn('partitions/replaced-leader'),
    builtIn('crashes/restart-all', { nodesMin: 1 }),
    builtIn('crashes/all-lose-power', { nodesMin: 1 }),
    ...(staggersKills ? [staggeredKills(nodes)] : []),
  ];
}

/** Returns the states and the other scenarios with which an episode can begin on this cluster. */
export function openingsFor(limits: ScenarioLimits): Opening[] {
  const { nodes, abilities, timeoutMs } = limits;
  const chooser = new Chooser(limits);
  return [
    ...stateScenarios(nodes, abilities).map((state) => ({ ...state, focus: 'a' })),
    ...coreScenarios(nodes, abilities, timeoutMs).flat(),
    ...furtherScenarios(nodes, abilities),
  ].filter((source) => chooser.canRun(source));
}

/** Returns every scenario and state for a cluster of this size, the most valuable first. A name may occur twice. */
export function handwrittenScenarios(
  { nodes, abilities, timeoutMs }: ScenarioLimits,
  recoverWithinMs: number,
): (ScenarioSource & Opening)[] {
  const core = coreScenarios(nodes, abilities, timeoutMs);
  return [
    ...core.flatMap((alternatives) => alternatives.slice(0, 1)),
    longOutage(recoverWithinMs),
    ...core.flatMap((alternatives) => alternatives.slice(1)),
    ...coreScenarios(nodes, { ...abilities, capture: false }, timeoutMs).flat(),
    ...firstScenarios(nodes, false),
    builtIn('partitions/two-majorities'),
    ...furtherScenarios(nodes, abilities),
    builtIn('membership/last-of-two', { nodesMax: 3, needs: ['contract'] }),
    ...stateScenarios(nodes, abilities).map((state) => ({ ...state, focus: 'a' })),
  ];
}
