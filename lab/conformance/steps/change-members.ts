/** Changes of the configuration in a small test: by a peer that leads, or by the node. */
import type { Call, Configuration } from '../../formats/history/rpc.ts';
import { isAppend, ownConfigurationsIn } from '../harness/calls.ts';
import * as must from '../harness/must.ts';
import { heartbeatMs, realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { membershipIn } from '../../run/client/cluster-client.ts';
import { judgeNewVoters } from '../../check/invariants/judge-changes.ts';
import { toldOf, type VoterConfig } from '../../check/invariants/quorums.ts';
import { changesTo, votingIn, type MemberLists } from './configurations.ts';
import { ProvedMistake } from './proved-mistake.ts';
import type { RightPeers } from './correct-peers.ts';
import type { Receivers } from './steps.ts';

/** A right node applies at once what is committed, if the machine has time for it. */
const appliedMs = 2_000;
const changedMs = 3_000;
/** Its configuration is looked at for so long before it is accused. */
const configuredMs = 5_000;
/** The leader has committed nothing in its term yet. */
const notYet = 409;
/** A leader that was removed has a second to notice (docs/contract.md), and its last heartbeats to arrive. */
const leavingMs = 1_200;

/**
 * A peer leads, and changes the configuration. With `isHalf` it stops in the joint one, if there is one.
 * @param receivers the peers that hear of it; with few of them the change is not committed
 */
export async function changeByPeer(
  peers: RightPeers,
  to: MemberLists,
  isHalf: boolean,
  receivers: Receivers = 'all',
): Promise<void> {
  if (peers.leader === undefined) await peers.letLead();
  // No change begins before the one before it, and an entry of the leader's own term, are committed.
  const isReady = (): boolean =>
    peers.leader !== undefined && peers.leader.commit >= peers.leader.log.last.index;
  if (!isReady()) await peers.append(['y'], 'all');
  const { leader, harness } = peers;
  if (leader === undefined || !isReady()) return;
  const changes = changesTo(peers.configurationOf(leader.name), to, harness.features.includes('joint'));
  for (const configuration of isHalf || receivers !== 'all' ? changes.slice(0, 1) : changes) {
    const voting = votingIn(configuration);
    peers.addVotings(voting);
    await peers.append([], receivers, configuration);
    const { leader: present = leader } = peers;
    const isTold = present.hasCommittedAll && peers.isConnected(present.name);
    if (isTold && (await goesBy(harness, voting, appliedMs))) harness.judge.messages.votings = [voting];
  }
  // A leader that was removed leads no more.
  const { name } = peers.leader ?? leader;
  if (!peers.isVoter(name)) peers.retire();
}

/**
 * The node leads, and is asked to change the configuration.
 * @returns whether it leads on
 */
export async function changeByNode(
  peers: RightPeers,
  to: MemberLists,
  hasMajority: boolean,
): Promise<boolean> {
  const { harness } = peers;
  const [before, ...others] = harness.judge.messages.votings;
  const since = harness.peers.heard.length;
  const withinMs = hasMajority ? changedMs : peers.lesson.paceMs;
  const endMs = harness.time.nowMs + withinMs;
  let status: number | undefined = notYet;
  while (status === notYet && harness.time.nowMs < endMs) {
    status = await harness.client.requestMembers(withinMs, to.voters, to.learners);
    if (status === notYet) await harness.time.wait(heartbeatMs);
  }
  judgeChanges(harness.peers.callsSince(since), others.length === 0 ? before : undefined);
  if (status !== 200) return true;
  const voting = { voters: to.voters, outgoing: [] };
  peers.votings.push(voting);
  harness.judge.messages.votings = [voting];
  if (to.voters.includes(realNode)) return true;
  const { term = 0 } = harness.peers.callsSince(0).findLast(isAppend) ?? {};
  await harness.time.wait(leavingMs);
  const why = `since its removal was answered ${leavingMs} ms ago`;
  await must.notLead(harness, term, why, 'removed-leader-leaves');
  return false;
}

/** Two configurations that follow each other have no majorities apart. */
function judgeChanges(calls: readonly Call[], first: VoterConfig | undefined): void {
  let before = first;
  let last = 0;
  for (const [index, configuration] of calls.flatMap(ownConfigurationsIn)) {
    if (index <= last) continue;
    last = index;
    const next = votingIn(configuration);
    const broken = before && judgeNewVoters(before, next);
    if (broken !== undefined)
      throw new ProvedMistake(broken.rule, 'majorities that meet', `n1 ${broken.says}`);
    before = next;
  }
}

/** The node has the log of its leader, and knows that all of it is committed. */
export async function mustGoBy(harness: Harness, configuration: Configuration): Promise<void> {
  const voting = votingIn(configuration);
  if (await goesBy(harness, voting, configuredMs)) return;
  const expected = `the voters ${toldOf(voting)}, as its log has them`;
  throw new ProvedMistake('log-matching', expected, `n1 does not go by the last configuration in its log`);
}

/** The node leads, and has committed an entry of its term. */
export async function mustLeaveJoint(harness: Harness, { voters }: Configuration): Promise<void> {
  if (await goesBy(harness, { voters, outgoing: [] }, configuredMs)) return;
  const expected = `the voters ${voters.join(', ')} alone`;
  throw new ProvedMistake('joint-ends', expected, 'n1 stays in a joint configuration');
}

/** After a restart the node may go by an earlier configuration, until it hears that the last one is committed. */
export async function lookAtVoters({ harness, votings }: RightPeers): Promise<void> {
  const last = votings.at(-1);
  const isKnown = last !== undefined && (votings.length === 1 || (await goesBy(harness, last, 0)));
  harness.judge.messages.votings = isKnown ? [last] : [...votings];
}

async function goesBy(harness: Harness, wanted: VoterConfig, withinMs: number): Promise<boolean> {
  const nameOf = ({ voters, outgoing }: VoterConfig): string =>
    JSON.stringify([voters.toSorted(), outgoing.toSorted()]);
  const endMs = harness.time.nowMs + withinMs;
  // Ever longer, since each question stands in the evidence.
  let pauseMs = heartbeatMs;
  do {
    const membership = membershipIn(await harness.client.operate('GET', '/membership'));
    if (membership !== undefined && nameOf(votingIn(membership)) === nameOf(wanted)) return true;
    if (withinMs > 0) await harness.time.wait(pauseMs);
    pauseMs *= 2;
  } while (harness.time.nowMs < endMs);
  return false;
}
