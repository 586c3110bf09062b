/**
 * The end of a small test: all are connected, and the node does its whole work once more. Here lasting damage shows,
 * and a node that has stopped to do something.
 */
import type { Configuration } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isAppend, isCampaign, logEndIn } from '../harness/calls.ts';
import { RuleBreach, NotSetUp } from '../harness/outcome.ts';
import { heartbeatMs, realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { membershipIn } from '../../run/client/cluster-client.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import { changeByPeer, mustGoBy, mustLeaveJoint } from './change-members.ts';
import type { Player } from './step-executor.ts';
import type { RightPeers } from './correct-peers.ts';

const keys = ['x', 'y'] as const;
const askingMax = 2;
const heartbeatsHeard = 3;
/** A node of the lab that is no voter at the beginning. */
const newcomer = 'n6';

export async function conclude(player: Player): Promise<void> {
  const { harness, peers, elections, clients } = player;
  peers.answers.step = 'the end';
  await player.goOn();
  await player.mendDisk();
  // An answer that came too early stands apart from what makes it true.
  await harness.time.wait(heartbeatMs);
  await goOnAlone(player);
  elections.isFree = false;
  await follow(player);
  await lead(player);
  await clients.finish();
  await harness.judgePromises();
  harness.judge.throwBreach();
  player.throwContradiction();
}

/** Nobody else leads, or calls an election. So the node has to do it, or to lead on, unless somebody has a newer log. */
async function goOnAlone(player: Player): Promise<void> {
  const { harness, peers, elections } = player;
  await elections.connect({ to: [...peers.others], open: true });
  if (peers.leader !== undefined) return;
  const since = harness.peers.heard.length;
  const isExcused = async (): Promise<boolean> => {
    const request = harness.peers.callsSince(since).findLast(isCampaign);
    const isAhead = (peer: NodeId): boolean =>
      request !== undefined && !isUpToDate(logEndIn(request), harness.peers.follower(peer).log.last);
    return peers.others.some(isAhead) || isLeaving(harness);
  };
  if (await isExcused()) return;
  elections.isFree = true;
  elections.isLeading = await serves(player, isExcused);
  if (!elections.isLeading) return;
  await bringAllUpToDate(harness);
  if (!player.hasChanged) return;
  // A change that a step has begun may still end.
  await must(harness, 'latest-configuration', 'the last voters in its log', async () => {
    const { index } = harness.peers.latestLog.last;
    const { voters } = peers.configurationOf(
      peers.others.find((peer) => harness.peers.has(peer, index)) ?? '',
    );
    return String(voters.toSorted()) === String((await votersOf(harness)).toSorted());
  });
}

/** @returns false if the node need not lead */
async function serves({ harness, clients }: Player, isExcused: () => Promise<boolean>): Promise<boolean> {
  // After a restart a service may write its own entries again.
  if (harness.commands.hasOwnEntries) await harness.untilServed();
  const duties = new Map<string, () => Promise<boolean>>();
  // Before the first write: nothing but its own entry tells a new leader what is committed.
  for (const key of keys) duties.set(`an answer to a read of ${key}`, () => clients.read({ key }));
  duties.set('an answer of 200 to a write', async () => (await clients.write({ key: 'z' })) === 'ok');
  if (harness.features.includes('idempotency'))
    duties.set(
      'that answer again, when the write comes again',
      async () => (await clients.retry({ back: 0 })) === 'ok',
    );
  const duty: { isExcused: boolean } = { isExcused: false };
  for (const [expected, attempt] of duties) {
    await must(harness, 'leader-serves', expected, async () => {
      if (await attempt()) return true;
      duty.isExcused = await isExcused();
      return duty.isExcused;
    });
    if (duty.isExcused) return false;
  }
  return true;
}

/** A peer leads, and the node gets all that it lacks. */
async function follow({ harness, peers, clients }: Player): Promise<void> {
  // Peers that lack something ask for votes, which a right node refuses.
  const laggards = harness.peers.voters.filter((peer) => !hasLatestLog(harness, peer));
  for (const peer of laggards.slice(0, askingMax)) await peers.requestVote({ do: 'ask', peer });
  await electAnyone(peers);
  await peers.append(['z'], 'all');
  await must(harness, 'takes-entries', 'all entries of its leader', async () => {
    if (peers.leader === undefined) await electAnyone(peers);
    else if (!peers.leader.hasSentAll) await peers.append([], 'all');
    // With the latest log it has to lead itself.
    return peers.leader?.hasSentAll ?? true;
  });
  // A follower may ask its leader, and then answer for itself.
  for (const key of keys) await clients.read({ key });
}

async function lead(player: Player): Promise<void> {
  const { harness, peers, elections, clients } = player;
  const joint = player.hasChanged ? await concludeChanges(player) : undefined;
  if (await isLeaving(harness)) return;
  await must(harness, 'voters-campaign', 'an election, and all votes', async () => {
    // The node may have ignored the last candidate, and still lead.
    if (peers.leader === undefined && (await isHeardLeading(harness))) return true;
    await elections.call({ by: [...peers.others] });
    return elections.isLeading;
  });
  elections.isFree = true;
  if (!(await serves(player, () => isLeaving(harness)))) return;
  if (joint !== undefined) await mustLeaveJoint(harness, joint);
  await bringAllUpToDate(harness);
  // A newcomer then gets everything by a snapshot.
  if (harness.features.includes('snapshot')) await clients.askForSnapshot();
  if (!harness.features.includes('membership')) return;
  const voters = await votersOf(harness);
  const next = voters.includes(newcomer) ? voters.filter((node) => node !== newcomer) : [...voters, newcomer];
  const changes = async (): Promise<boolean> =>
    (await harness.client.requestMembers(harness.time.patienceMs, next)) === 200;
  await must(
    harness,
    'leader-serves',
    `an answer of 200 to a change of the voters to ${next.join(', ')}`,
    changes,
  );
}

/** Tries for long. Nothing hinders the node, and only its silence accuses it. */
async function must(
  { time }: Harness,
  rule: RaftRuleName,
  expected: string,
  attempt: () => Promise<boolean>,
): Promise<void> {
  if (await time.succeeds(attempt)) return;
  const seen = `it did not come for ${time.patienceMs} ms, although all are connected`;
  throw time.wasBusy
    ? new NotSetUp(expected, seen)
    : new RuleBreach(expected, `n1 owed ${expected}; ${seen}`, rule);
}

/** The node leads, and sends all voters what they lack. */
async function bringAllUpToDate(harness: Harness): Promise<void> {
  const { index } = harness.peers.latestLog.last;
  const voters = await votersOf(harness);
  await must(harness, 'goes-back-to-agreement', 'the whole log sent to all voters', () =>
    Promise.resolve(voters.every((voter) => voter === realNode || harness.peers.has(voter, index))),
  );
}

/** As the node tells them, which goes by the last configuration in its log. */
async function votersOf({ client, voters, features }: Harness): Promise<readonly NodeId[]> {
  if (!features.includes('membership')) return voters;
  return membershipIn(await client.operate('GET', '/membership'))?.voters ?? voters;
}

/** The latest change removes the node: it may be under way still. */
async function isLeaving(harness: Harness): Promise<boolean> {
  return !(await votersOf(harness)).includes(realNode);
}

/** Some configurations need the vote of the node. */
async function electAnyone(peers: RightPeers): Promise<void> {
  if (peers.leader === undefined) await peers.letLead();
  if (peers.leader !== undefined) return;
  const peer = peers.others.find((other) => peers.isVoter(other) && hasLatestLog(peers.harness, other));
  if (peer === undefined) return;
  await peers.requestVote({ do: 'ask', peer });
  await peers.letLead(peer);
}

function hasLatestLog({ peers }: Harness, peer: NodeId): boolean {
  return isUpToDate(peers.follower(peer).log.last, peers.latestLog.last);
}

async function isHeardLeading({ peers, time }: Harness): Promise<boolean> {
  const since = peers.heard.length;
  await time.wait(heartbeatsHeard * heartbeatMs);
  return peers.callsSince(since).some(isAppend);
}

/**
 * The node goes by the last configuration in its log, whatever it was started with, and is a voter at the end.
 * @returns the joint configuration that it has to leave as leader
 */
async function concludeChanges({ harness, peers }: Player): Promise<Configuration | undefined> {
  if (peers.leader?.hasCommittedAll !== true) return undefined;
  const last = peers.configurationOf(peers.leader.name);
  await mustGoBy(harness, last);
  if (!last.voters.includes(realNode))
    await changeByPeer(peers, { voters: harness.voters, learners: [] }, false);
  return last.voters.includes(realNode) && (last.joint ?? null) !== null ? last : undefined;
}
