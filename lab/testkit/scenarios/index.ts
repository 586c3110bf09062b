import type { Round } from '../../formats/plan/generate/rounds/round.ts';
import * as rounds from '../../formats/plan/generate/rounds/scenarios.ts';
import type { Scenario } from '../scenario.ts';
import { partitionDuringSnapshotInstall } from './partition-during-snapshot-install.ts';
import { RoundPlayer } from './play-round.ts';

function scenarioOf(round: Round, catches: string, fields: Partial<Scenario> = {}): Scenario {
  return {
    name: round.name,
    nodes: 3,
    catches,
    run: (cluster) => new RoundPlayer(cluster).play(round),
    ...fields,
  };
}

/** The ready-made scenarios. Every correct Raft passes them, unless it lacks a feature that one of them needs. */
export const scenarios = {
  isolatedLeader: scenarioOf(rounds.isolatedLeader, 'stale-reads'),
  minorityWrite: scenarioOf(rounds.minorityWrite, 'early-ack'),
  asymmetricPartition: scenarioOf(rounds.asymmetricPartition, 'denies-appended'),
  bridge: scenarioOf(rounds.bridge, 'reads-at-followers'),
  partitionDuringMembershipChange: scenarioOf(
    rounds.partitionDuringMembershipChange(3),
    'commits-with-learners',
    { features: ['membership'] },
  ),
  partitionDuringSnapshotInstall,
  restartAll: scenarioOf(rounds.restartAll, 'forgets-log'),
  staggeredKills: scenarioOf(rounds.staggeredKills(4), 'votes-for-any-log', { nodes: 4 }),
} as const satisfies Record<string, Scenario>;
