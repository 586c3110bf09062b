/** Changes of the configuration in a small test: by a peer that leads, or by the node. */
import type { Configuration } from '../history/rpc.ts';
import { askedNode, heartbeatMs } from '../rules/asked-cluster.ts';
import { askForMembers } from '../rules/moves.ts';
import * as must from '../rules/must.ts';
import { membershipIn } from '../run/client/cluster-client.ts';
import { judgeNewVoters } from '../verdict/rules/judge-changes.ts';
import { toldOf, type Voting } from '../verdict/rules/quorums.ts';
import { changesTo, isVoter, votingIn, type Members } from './member-changes.ts';
import { ProvedMistake } from './proved-mistake.ts';
import type { RightPeers } from './right-peers.ts';
import type { StepOf } from './steps.ts';

type Receivers = StepOf<'append'>['peers'];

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
  to: Members,
  isHalf: boolean,
  receivers: Receivers = 'all',
): Promise<void> {
  if (peers.leader === undefined) await peers.letLead();
  // No change begins before the one before it, and an entry of the leader's own term, are committed.
  const isReady = (): boolean =>
    peers.leader !== undefined && peers.leader.commit >= peers.leader.log.last.index;
  if (!isReady()) await peers.append(['y'], 'all');
  const { leader, messages, lesson } = peers;
  if (leader === undefined || !isReady()) return;
  const changes = changesTo(peers.configurationOf(leader.name), to, lesson.features.includes('joint'));
  for (const configuration of isHalf || receivers !== 'all' ? changes.slice(0, 1) : changes) {
    const voting = votingIn(configuration);
    peers.configured.push(voting);
    messages.votings = [...messages.votings, voting];
    await peers.append([], receivers, configuration);
    const { leader: present = leader } = peers;
    const isTold = present.hasCommittedAll && peers.isConnected(present.name);
    if (isTold && (await goesBy(peers, voting, appliedMs))) messages.votings = [voting];
  }
  // A leader that was removed leads no more.
  const { name } = peers.leader ?? leader;
  if (!isVoter(peers.configurationOf(name), name)) peers.retire();
}

/**
 * The node leads, and is asked to change the configuration.
 * @returns whether it leads on
 */
export async function changeByNode(peers: RightPeers, to: Members, hasMajority: boolean): Promise<boolean> {
  const [before, ...others] = peers.messages.votings;
  const since = peers.heard.length;
  const withinMs = hasMajority ? changedMs : peers.lesson.paceMs;
  const endMs = peers.time.nowMs + withinMs;
  let status: number | undefined = notYet;
  while (status === notYet && peers.time.nowMs < endMs) {
    status = await askForMembers(peers, withinMs, to.voters, to.learners);
    if (status === notYet) await peers.time.wait(heartbeatMs);
  }
  judgeChanges(peers, others.length === 0 ? before : undefined, since);
  if (status !== 200) return true;
  const voting = { voters: to.voters, outgoing: [] };
  peers.configured.push(voting);
  peers.messages.votings = [voting];
  if (to.voters.includes(askedNode)) return true;
  const { term = 0 } = peers.heard.findLast(({ call }) => call.type === 'AppendEntries')?.call ?? {};
  await peers.time.wait(leavingMs);
  const why = `since its removal was answered ${leavingMs} ms ago`;
  await must.notLead(peers, term, why, 'removed-leader-leaves');
  return false;
}

/** Two configurations that follow each other have no majorities apart. */
function judgeChanges(peers: RightPeers, first: Voting | undefined, since: number): void {
  let before = first;
  let last = 0;
  for (const { call } of peers.heard.slice(since)) {
    if (call.type !== 'AppendEntries') continue;
    for (const [at, { term, configuration }] of call.entries.entries()) {
      const index = call.prevLogIndex + 1 + at;
      if (configuration === undefined || term !== call.term || index <= last) continue;
      last = index;
      const next = votingIn(configuration);
      const broken = before && judgeNewVoters(before, next);
      if (broken !== undefined)
        throw new ProvedMistake(broken.rule, 'majorities that meet', `n1 ${broken.says}`);
      before = next;
    }
  }
}

/** The node has the log of its leader, and knows that all of it is committed. */
export async function mustGoBy(peers: RightPeers, configuration: Configuration): Promise<void> {
  const voting = votingIn(configuration);
  if (await goesBy(peers, voting, configuredMs)) return;
  const expected = `the voters ${toldOf(voting)}, as its log has them`;
  throw new ProvedMistake('log-matching', expected, `n1 does not go by the last configuration in its log`);
}

/** The node leads, and has committed an entry of its term. */
export async function mustLeaveJoint(peers: RightPeers, { voters }: Configuration): Promise<void> {
  if (await goesBy(peers, { voters, outgoing: [] }, configuredMs)) return;
  throw new ProvedMistake(
    'joint-ends',
    `the voters ${voters.join(', ')} alone`,
    'n1 stays in a joint configuration',
  );
}

/** After a restart the node may go by an earlier configuration, until it hears that the last one is committed. */
export async function lookAtVoters(peers: RightPeers): Promise<void> {
  const { configured, messages } = peers;
  const last = configured.at(-1);
  const isKnown = last !== undefined && (configured.length === 1 || (await goesBy(peers, last, 0)));
  messages.votings = isKnown ? [last] : [...configured];
}

async function goesBy(peers: RightPeers, wanted: Voting, withinMs: number): Promise<boolean> {
  const nameOf = ({ voters, outgoing }: Voting): string =>
    JSON.stringify([voters.toSorted(), outgoing.toSorted()]);
  const endMs = peers.time.nowMs + withinMs;
  // Ever longer, since each question stands in the evidence.
  let pauseMs = heartbeatMs;
  do {
    const membership = membershipIn(await peers.client.operate('GET', '/membership'));
    if (membership !== undefined && nameOf(votingIn(membership)) === nameOf(wanted)) return true;
    if (withinMs > 0) await peers.time.wait(pauseMs);
    pauseMs *= 2;
  } while (peers.time.nowMs < endMs);
  return false;
}
