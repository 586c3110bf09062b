/** Which scenarios every default run has, and from which its seed chooses the rest. */
import type { Random } from '@raft-lab/workloads';
import { combine, faultsFor, type FaultName } from './combine.ts';
import { scenarioSource, type Abilities, type ScenarioSource } from './source.ts';
import { statesFor, type StateName } from './states.ts';
import * as clients from './clients.ts';
import * as elections from './elections.ts';
import * as membership from './membership.ts';
import * as readyMade from './ready-made.ts';
import * as storage from './storage.ts';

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
    readyMade.isolatedLeader,
    clients.duplicates,
    readyMade.minorityWrite,
    elections.singleVoter,
    elections.restartedVoter,
    storage.leaderLosesPower,
    pair('installed-snapshot', 'write-and-kill'),
    elections.oldAcknowledgements,
    elections.votesOfSeveralTerms,
    ...withoutCapture,
    // No restart comes just before this, because a store may change its members through gossip.
    pair('joined', 'write-and-kill'),
    storage.followersLosePower,
    clients.readBeforeCommit(timeoutMs),
    clients.slowFollower,
    pair('even-voters'),
    readyMade.staggeredKills(nodes),
    pair('reelected'),
    pair('leaving', 'partition'),
    elections.stalledDisks,
    elections.concurrentCandidates,
    ...(abilities.capture
      ? []
      : [
          elections.slowStart,
          combine('took-snapshot', 'kill', nodes, abilities),
          combine('lagging', 'leader-loss', nodes, abilities),
        ]),
    pair('receiving-snapshot'),
    clients.lateRequests,
    clients.lateHeartbeatResponses,
    readyMade.asymmetricPartition,
    pair('missed-change'),
    [storage.fullDisks, readyMade.restartAll],
    pair('overwritten', 'write-and-power-cut', 'write-and-kill'),
    membership.changeBeforeCommit,
    readyMade.partitionDuringMembershipChange,
    membership.splitWhileJoint,
    membership.noNewMajority,
    membership.outgoingVotersAhead,
    membership.inheritedChange,
  ].map((each) => [each].flat());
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
  elections.slowStart.name,
  elections.concurrentCandidates.name,
  clients.lateRequests.name,
];

/** Ends a run. The property `available` needs one majority to last for longer than the limit for recovery. */
export function longOutage(recoverWithinMs: number): ScenarioSource {
  return scenarioSource(
    'partitions/long-outage',
    `# the leader stays away for long\nisolate leader\nsleep ${recoverWithinMs + 200}ms`,
  );
}

/** Returns the scenarios outside the core that consecutive seeds take in turn. */
export function furtherScenarios(nodes: number, abilities: Abilities): ScenarioSource[] {
  return [
    storage.powerCuts,
    membership.unawareVoter,
    readyMade.bridge,
    storage.lateCopy,
    membership.removedSuccessor,
    readyMade.restartAll,
    elections.longTail,
    membership.restartAmongRemoved,
    clients.retriesAfterSnapshot,
    ...(abilities.capture ? electionsBeforeRepair(nodes, abilities) : []),
    readyMade.partitionDuringSnapshotInstall,
    membership.splitEnteringJoint,
    membership.repeatedChange,
    storage.readOnlyDisks,
    membership.soleVoter,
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
