/** The scenarios that the testkit also offers. They write their own keys, so they need no workload. */
import { scenarioSource, type ScenarioSource } from './source.ts';

export const isolatedLeader = scenarioSource(
  'partitions/isolated-leader',
  `# a leader is replaced without knowing it
  write x
  let old = leader
  # The pause keeps it from noticing the partition and stepping down before the read.
  pause old
  isolate old
  write x
  try read x at old
  resume old
  try wait responses within 0.5 timeouts`,
);

export const minorityWrite = scenarioSource(
  'partitions/minority-write',
  `# a leader without a majority gets writes
  let old = leader
  let others = followers
  isolate old by hold
  try write x at old
  wait others leads
  write y
  read x`,
);

export const asymmetricPartition = scenarioSource(
  'partitions/asymmetric-partition',
  `# the leader can send, but not receive
  write y
  let deaf = leader
  cut all -> deaf
  # This write can commit later, so the leader must not report that it failed.
  try write x at deaf
  try wait responses
  heal
  write y
  read x`,
);

export const bridge = scenarioSource(
  'partitions/bridge',
  `# the leader loses contact with one follower
  let far = follower
  isolate far from leader
  write x
  try read x at all
  sleep 1.5 timeouts
  write x
  try read x at all
  try wait responses within 0.2 timeouts`,
);

export const partitionDuringMembershipChange = scenarioSource(
  'membership/partition-during-membership-change',
  `# the members change while a minority is cut off
  let away = minority except leader
  let demoted = follower
  isolate away
  # The new configuration has no majority without the minority. So a node may also refuse or delay the change.
  try demote demoted
  try wait done within 2 timeouts
  try write x at all
  sleep 0.5 timeouts
  heal
  wait done
  write y
  promote demoted`,
);

export const partitionDuringSnapshotInstall = scenarioSource(
  'snapshots/partition-during-snapshot-install',
  `# the network splits while a snapshot is sent
  let a = follower
  isolate a by close as away
  write x
  fall-behind a
  send 5 writes of 24kB to leader
  wait responses
  snapshot leader
  inject bandwidth a kilobytesPerSecond=40 as slow
  end away
  wait traffic 20kB
  isolate a by close
  end slow
  pause leader
  heal
  wait a installs-snapshot
  resume
  write y
  try read x at a
  try wait responses within 1 timeout`,
);

export const restartAll = scenarioSource(
  'crashes/restart-all',
  `# all nodes crash at once
  write x
  kill all
  restart
  write y
  try read x at all
  read-back`,
  { nodesMin: 1 },
);

export const staggeredKills = (nodes: number): ScenarioSource =>
  scenarioSource(
    'crashes/staggered-kills',
    `# the nodes crash one after another, and the shortest log returns first
  let short = follower
  kill short
  write x
  let down = minority except short
  let rest = voters except short down
  let apart = follower except short down
  # A node with a complete log could hide a bug by winning first. So only the short log reaches a majority.
  ${nodes > 3 ? 'isolate apart from rest' : ''}
  kill down rest
  ${nodes > 3 ? 'restart short rest' : 'try restart short\nrestart rest'}
  sleep ${nodes > 3 ? 2 : 3} timeouts`,
  );
