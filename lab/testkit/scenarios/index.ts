import * as readyMade from '../../formats/plan/generate/scenarios/ready-made.ts';
import type { ScenarioSource } from '../../formats/plan/generate/scenarios/source.ts';
import type { Scenario } from '../scenario.ts';
import { runOf } from '../start-cluster.ts';

function scenarioOf(source: ScenarioSource, catches: string, fields: Partial<Scenario> = {}): Scenario {
  const name = source.name.replace(/.*\//, '');
  return {
    name,
    nodes: 3,
    catches,
    run: (cluster) => runOf(cluster).act((driver) => driver.play(name, source.text)),
    ...fields,
  };
}

/** The ready-made scenarios. Every correct Raft passes them, unless it lacks a feature that one of them needs. */
export const scenarios = {
  isolatedLeader: scenarioOf(readyMade.isolatedLeader, 'stale-reads'),
  minorityWrite: scenarioOf(readyMade.minorityWrite, 'early-ack'),
  asymmetricPartition: scenarioOf(readyMade.asymmetricPartition, 'denies-appended'),
  bridge: scenarioOf(readyMade.bridge, 'reads-at-followers'),
  partitionDuringMembershipChange: scenarioOf(
    readyMade.partitionDuringMembershipChange,
    'commits-with-learners',
    { features: ['membership'] },
  ),
  partitionDuringSnapshotInstall: scenarioOf(
    readyMade.partitionDuringSnapshotInstall,
    'installs-without-restoring',
    { features: ['snapshot'] },
  ),
  restartAll: scenarioOf(readyMade.restartAll, 'forgets-log'),
  staggeredKills: scenarioOf(readyMade.staggeredKills(4), 'votes-for-any-log', { nodes: 4 }),
} as const satisfies Record<string, Scenario>;
