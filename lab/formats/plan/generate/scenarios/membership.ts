/** Scenarios that interrupt a membership change. A delay stretches each of its stages, so that a real fault can land in it. */
import { scenarioSource } from './source.ts';

export const changeBeforeCommit = scenarioSource(
  'membership/change-before-commit',
  `# a new leader is asked to change the members before it can commit
  let old = leader
  let away = minority except old
  let a = follower
  isolate away
  isolate old
  try write x at old
  wait no-leader within 6 timeouts
  drop AppendEntries entries
  heal old
  wait leader within 6 timeouts
  heal away
  try demote a
  sleep 1 timeout`,
);

export const splitWhileJoint = scenarioSource(
  'membership/split-while-joint',
  `# the old and the new members are separated
  let old = leader
  let near = follower
  let outgoing = 2 followers
  delay all -> old by 0.33 timeouts
  try demote outgoing
  wait appends-configuration within 1 timeout
  wait appends-configuration within 1.3 timeouts
  sleep 10ms
  # One side has a majority of only the new voters, and the other of only the old ones.
  isolate old near
  sleep 2.3 timeouts`,
  { nodesMin: 5 },
);

export const splitEnteringJoint = scenarioSource(
  'membership/split-entering-joint',
  `# only one side of a split learns that the joint configuration is committed
  let old = leader
  let near = follower
  let outgoing = 2 followers
  delay old -> all by 0.33 timeouts
  try remove outgoing
  wait appends-configuration within 1 timeout
  wait appends-configuration within 1.3 timeouts
  isolate old near
  sleep 2.3 timeouts`,
  { nodesMin: 5 },
);

export const inheritedChange = scenarioSource(
  'membership/inherited-change',
  `# the leader is replaced while the members change
  let old = leader
  let outgoing = 2 followers
  delay all -> old by 0.33 timeouts
  try demote outgoing
  wait appends-configuration within 1 timeout
  sleep 10ms
  isolate old
  write x`,
  { nodesMin: 5 },
);

export const outgoingVotersAhead = scenarioSource(
  'membership/outgoing-voters-ahead',
  `# only departing members have the entry that ends a change
  let old = leader
  let outgoing = 2 followers
  let staying = followers except outgoing
  delay all -> old by 0.33 timeouts as slow
  try demote outgoing
  wait appends-configuration within 1 timeout
  sleep 10ms
  cut old -> staying as slow
  wait appends-configuration within 1.3 timeouts
  sleep 10ms
  isolate old
  end slow
  write x`,
  { nodesMin: 5 },
);

export const noNewMajority = scenarioSource(
  'membership/no-new-majority',
  `# a change cannot reach a majority of the new voters
  let away = minority except leader
  let outgoing = 2 followers
  isolate away
  try remove outgoing
  wait changing
  sleep 1 timeout`,
  { nodesMin: 5 },
);

export const unawareVoter = scenarioSource(
  'membership/unaware-voter',
  `# a node that has rejoined needs the vote of one that missed its return
  let a = follower
  let unaware = follower
  remove a
  converge
  isolate unaware
  add a
  let behind = follower
  isolate behind
  write x
  let ahead = minority except a unaware behind
  isolate ahead
  heal unaware behind
  write y`,
  { nodesMin: 5, needs: ['contract'] },
);

export const restartAmongRemoved = scenarioSource(
  'membership/restart-among-removed',
  `# a node restarts among two that missed their removal
  stop-clients
  let one = follower
  let other = follower
  let a = follower
  snapshot a
  isolate one other as away
  try remove one
  wait done within 2 timeouts
  try remove other
  wait done within 2 timeouts
  write x
  kill a
  isolate one other a
  end away
  write x
  restart a
  sleep 2 timeouts
  try read x at a
  try wait responses within 0.3 timeouts`,
  { nodesMin: 5, needs: ['contract'] },
);

export const removedSuccessor = scenarioSource(
  'membership/removed-successor',
  `# the target of a failed transfer is removed
  let a = follower
  isolate a
  try transfer a
  try wait done within 2 timeouts
  remove a
  write x`,
);

export const repeatedChange = scenarioSource(
  'membership/repeated-change',
  `# a change cannot commit, and is requested again
  stop-clients
  converge
  let a = spare
  drop AppendEntries entries
  try add a
  wait appends-configuration
  sleep 5.3s`,
  { needs: ['contract'] },
);

export const soleVoter = scenarioSource(
  'membership/sole-voter',
  `# the cluster shrinks to one voter, which restarts, and grows again
  elect n1
  let one = follower except n1
  let other = follower except n1 one
  remove one
  remove other
  stop-clients
  write x
  sleep 0.5 timeouts
  kill all
  restart
  start-clients
  write y
  read-back`,
  { nodesMax: 3, needs: ['spares', 'list'] },
);
