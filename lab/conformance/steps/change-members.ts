/**
 * Executes the scenario step `members`: either a fake leader or the node changes the membership. Also checks
 * which configuration the node uses afterwards.
 */
import { checkJointConfigurationEnds } from '../../check/invariants/rules/membership.ts';
import { checkLogMatching } from '../../check/invariants/rules/replication.ts';
import type { Configuration } from '../../formats/history/rpc.ts';
import { isAppend } from '../harness/calls.ts';
import * as must from '../harness/must.ts';
import { heartbeatMs, realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { confirmConfiguration, pollConfiguration } from '../harness/members.ts';
import { describeVoters, hasSameVoters, type VoterConfig } from '../../check/invariants/quorums.ts';
import { changesTo, voterConfigOf, type MemberLists } from './configurations.ts';
import { throwIfFound } from '../harness/outcome.ts';
import type { CorrectPeers } from './correct-peers.ts';
import type { Receivers } from './steps.ts';

/** How long to wait for a membership change to complete when the node can reach a majority. */
const changedMs = 3_000;
/**
 * The node must report the latest cluster configuration within this time, or the scenario fails. It is the
 * shortest stall that the node contract forbids.
 */
const configuredMs = 5_000;
/**
 * The HTTP status with which a leader rejects a membership change until it has committed an entry of its
 * term.
 */
const leaderNotReady = 409;
/**
 * How long to wait for a removed leader to step down: one second (docs/reference/contract.md), plus a margin for
 * heartbeats in flight.
 */
const leavingMs = 1_200;

/**
 * Makes a fake leader change the configuration.
 * @param isHalf whether to stop after the first configuration entry, for example in the joint configuration
 * @param receivers the fake peers that receive the entry. If they are too few, the entry is not committed.
 */
export async function changeByPeer(
  peers: CorrectPeers,
  to: MemberLists,
  isHalf: boolean,
  receivers: Receivers = 'all',
): Promise<void> {
  if (peers.leader === undefined) await peers.electPeer();
  // The leader may start a change only after it has committed the previous change, and also an entry of its
  // own term.
  const isReady = (): boolean =>
    peers.leader !== undefined && peers.leader.commitIndex >= peers.leader.lastIndex;
  if (!isReady()) await peers.append(['y'], 'all');
  const { leader, harness } = peers;
  if (leader === undefined || !isReady()) return;
  const changes = changesTo(peers.configurationOf(leader.name), to, harness.features.includes('joint'));
  for (const configuration of isHalf || receivers !== 'all' ? changes.slice(0, 1) : changes) {
    const config = voterConfigOf(configuration);
    peers.addVoterConfigs(config);
    await peers.append([], receivers, configuration);
    const { leader: present = leader } = peers;
    const isKnownToNode = present.isFullyCommitted && peers.isConnected(present.name);
    if (isKnownToNode) await confirmConfiguration(harness, config);
  }
  // A leader that has removed itself steps down.
  const { name } = peers.leader ?? leader;
  if (!peers.isVoter(name)) peers.stopLeader();
}

/** Asks the node, which must be leader, to change the membership. Returns whether the node remains leader. */
export async function changeByNode(
  peers: CorrectPeers,
  to: MemberLists,
  hasMajority: boolean,
): Promise<boolean> {
  const { harness } = peers;
  const withinMs = hasMajority ? changedMs : harness.paceMs;
  const endMs = harness.time.nowMs + withinMs;
  let status: number | undefined = leaderNotReady;
  while (status === leaderNotReady && harness.time.nowMs < endMs) {
    status = await harness.client.requestMembers(withinMs, to.voters, to.learners);
    if (status === leaderNotReady) await harness.time.wait(heartbeatMs);
  }
  harness.judge.throwIfViolated();
  if (status !== 200) return true;
  const config = { voters: to.voters, outgoing: [] };
  peers.voterConfigs.push(config);
  harness.judge.messages.voterConfigs = [config];
  if (to.voters.includes(realNode)) return true;
  const { term = 0 } = harness.peers.rpcsSince(0).findLast(isAppend) ?? {};
  await harness.time.wait(leavingMs);
  const why = `because it acknowledged its own removal over ${leavingMs} ms ago`;
  await must.notLead(harness, term, why, {
    filedUnder: 'removed-leader-leaves',
    proves: 'removed-leader-leaves',
  });
  return false;
}

/**
 * Asserts that the node reports the voters of `configuration`. Call it only when the leader's whole log is
 * committed and replicated to the node.
 */
export async function mustUseConfiguration(harness: Harness, configuration: Configuration): Promise<void> {
  const config = voterConfigOf(configuration);
  const reported = await pollConfiguration(harness, config, configuredMs);
  const isActive = isReported(config, reported);
  const expected = `the voters ${describeVoters(config)}, according to its log`;
  throwIfFound(checkLogMatching(realNode, { kind: 'configuration', isActive }), {
    subject: reported ?? harness.inaction,
    expected,
  });
}

/**
 * Asserts that the node leaves a joint configuration. Call it only when the node is leader and has committed
 * an entry of its term.
 */
export async function mustLeaveJoint(harness: Harness, { voters }: Configuration): Promise<void> {
  const config = { voters, outgoing: [] };
  const reported = await pollConfiguration(harness, config, configuredMs);
  const expected = `only the voters ${voters.join(', ')}`;
  throwIfFound(checkJointConfigurationEnds(realNode, isReported(config, reported)), {
    subject: reported ?? harness.inaction,
    expected,
    proves: 'joint-ends',
  });
}

/**
 * Updates the harness's list of voter configurations that the node might be using. After a restart, a node is
 * allowed to use an earlier configuration until it learns that the latest configuration is committed.
 */
export async function refreshVoterConfigs({ harness, voterConfigs }: CorrectPeers): Promise<void> {
  const last = voterConfigs.at(-1);
  const isKnown =
    last !== undefined &&
    (voterConfigs.length === 1 || isReported(last, await pollConfiguration(harness, last, 0)));
  harness.judge.messages.voterConfigs = isKnown ? [last] : [...voterConfigs];
}

function isReported(wanted: VoterConfig, reported: VoterConfig | undefined): boolean {
  return reported !== undefined && hasSameVoters(reported, wanted);
}
