import type { Scenario } from '../scenario.ts';
import { asymmetricPartition } from './asymmetric-partition.ts';
import { bridge } from './bridge.ts';
import { isolatedLeader } from './isolated-leader.ts';
import { minorityWrite } from './minority-write.ts';
import { partitionDuringMembershipChange } from './partition-during-membership-change.ts';
import { partitionDuringSnapshotInstall } from './partition-during-snapshot-install.ts';
import { restartAll } from './restart-all.ts';
import { staggeredKills } from './staggered-kills.ts';

/** The ready-made scenarios. Every correct Raft passes them, unless it lacks a feature that one of them needs. */
export const scenarios = {
  isolatedLeader,
  minorityWrite,
  asymmetricPartition,
  bridge,
  partitionDuringMembershipChange,
  partitionDuringSnapshotInstall,
  restartAll,
  staggeredKills,
} as const satisfies Record<string, Scenario>;
