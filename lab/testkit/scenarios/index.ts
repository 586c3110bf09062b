import { builtIn } from '../../formats/plan/generate/scenarios/source.ts';
import type { ScriptedScenario } from '../scenario.ts';
import { runOf } from '../start-cluster.ts';

function scenarioOf(path: string, catches: string, fields: Partial<ScriptedScenario> = {}): ScriptedScenario {
  const name = path.replace(/.*\//, '');
  return {
    name,
    nodes: 3,
    catches,
    run: (cluster) => runOf(cluster).act((driver) => driver.play(name, builtIn(path).text)),
    ...fields,
  };
}

/** The ready-made scenarios. Every correct Raft passes them, unless it lacks a feature that one of them needs. */
export const scenarios = {
  isolatedLeader: scenarioOf('partitions/isolated-leader', 'stale-reads'),
  minorityWrite: scenarioOf('partitions/minority-write', 'early-ack'),
  asymmetricPartition: scenarioOf('partitions/asymmetric-partition', 'denies-appended'),
  bridge: scenarioOf('partitions/bridge', 'reads-at-followers'),
  partitionDuringMembershipChange: scenarioOf(
    'membership/partition-during-membership-change',
    'commits-with-learners',
    { features: ['membership'] },
  ),
  partitionDuringSnapshotInstall: scenarioOf(
    'snapshots/partition-during-snapshot-install',
    'installs-without-restoring',
    { features: ['snapshot'] },
  ),
  restartAll: scenarioOf('crashes/restart-all', 'forgets-log'),
  staggeredKills: scenarioOf('crashes/staggered-kills', 'votes-for-any-log', { nodes: 4 }),
} as const satisfies Record<string, ScriptedScenario>;
