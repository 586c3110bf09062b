/**
 * The end of a small test: all are connected, and the node does its whole work once more. Here lasting damage shows,
 * and a node that has stopped to do something.
 */
import type { Configuration } from '../history/rpc.ts';
import type { NodeId } from '../links/links.ts';
import { askedNode, heartbeatMs } from '../rules/asked-cluster.ts';
import { askForMembers } from '../rules/moves.ts';
import { untilServed } from '../rules/own-entries.ts';
import { Broken, NotSetUp } from '../rules/outcome.ts';
import { membershipIn } from '../run/client/cluster-client.ts';
import type { RaftRuleName } from '../verdict/rules/raft-rules.ts';
import { isUpToDate } from '../verdict/rules/term-log.ts';
import { changeByPeer, mustGoBy, mustLeaveJoint } from './change-members.ts';
import { isVoter } from './member-changes.ts';
import type { Player } from './player.ts';

const keys = ['x', 'y'] as const;
const askingMax = 2;
const heartbeatsHeard = 3;
/** A node of the lab that is no voter at the beginning. */
const newcomer = 'n6';

export async function conclude(player: Player): Promise<void> {
  const { answers, clients } = player;
  answers.step = 'the end';
  await player.goOn();
  await player.mendDisk();
  // An answer that came too early stands apart from what makes it true.
  await player.time.wait(heartbeatMs);
  await goOnAlone(player);
  player.elections.isFree = false;
  await follow(player);
  await lead(player);
  await clients.finish();
  await player.judgePromises();
  player.throwBreach();
  player.throwContradiction();
}

/** Nobody else leads, or calls an election. So the node has to do it, or to lead on, unless somebody has a newer log. */
async function goOnAlone(player: Player): Promise<void> {
  const { elections, others } = player;
  await elections.connect({ to: [...others], open: true });
  if (player.leader !== undefined) return;
  const since = player.heard.length;
  const isExcused = async (): Promise<boolean> => {
    const lastRequest = player.heard.slice(since).findLast(({ call }) => call.type === 'RequestVote')?.call;
    if (lastRequest?.type === 'RequestVote') {
      const log = { index: lastRequest.lastLogIndex, term: lastRequest.lastLogTerm };
      if (!others.every((peer) => isUpToDate(log, player.follower(peer).log.last))) return true;
    }
    return isLeaving(player);
  };
  if (await isExcused()) return;
  elections.isFree = true;
  elections.isLeading = await serves(player, isExcused);
  if (!elections.isLeading) return;
  await bringAllUpToDate(player);
  if (!player.hasChanged) return;
  // A change that a step has begun may still end.
  await must(player, 'latest-configuration', 'the last voters in its log', async () => {
    const { last } = player.latestLog;
    const peer = others.find((other) => player.follower(other).log.last.index >= last.index) ?? '';
    const { voters } = player.configurationOf(peer);
    return String(voters.toSorted()) === String((await votersOf(player)).toSorted());
  });
}

/** @returns false if the node need not lead */
async function serves(player: Player, isExcused: () => Promise<boolean>): Promise<boolean> {
  const { clients, lesson } = player;
  // After a restart a service may write its own entries again.
  if (lesson.hasOwnEntries) await untilServed(player);
  const duties: readonly (readonly [expected: string, attempt: () => Promise<boolean>])[] = [
    // Before the first write: nothing but its own entry tells a new leader what is committed.
    ...keys.map((key) => [`an answer to a read of ${key}`, () => clients.read({ key })] as const),
    ['an answer of 200 to a write', async () => (await clients.write({ key: 'z' })) === 'ok'],
    ...(lesson.features.includes('idempotency')
      ? [
          [
            'that answer again, when the write comes again',
            async () => (await clients.retry({ back: 0 })) === 'ok',
          ] as const,
        ]
      : []),
  ];
  const duty: { isExcused: boolean } = { isExcused: false };
  for (const [expected, attempt] of duties) {
    await must(player, 'leader-serves', expected, async () => {
      if (await attempt()) return true;
      duty.isExcused = await isExcused();
      return duty.isExcused;
    });
    if (duty.isExcused) return false;
  }
  return true;
}

/** A peer leads, and the node gets all that it lacks. */
async function follow(player: Player): Promise<void> {
  // Peers that lack something ask for votes, which a right node refuses.
  const { last } = player.latestLog;
  const lacking = player.peers.filter((peer) => !isUpToDate(player.follower(peer).log.last, last));
  for (const peer of lacking.slice(0, askingMax)) await player.askForVote({ do: 'ask', peer });
  await electAnyone(player);
  await player.append(['z'], 'all');
  await must(player, 'takes-entries', 'all entries of its leader', async () => {
    if (player.leader === undefined) await electAnyone(player);
    else if (!hasAll(player)) await player.append([], 'all');
    // With the latest log it has to lead itself.
    return player.leader === undefined || hasAll(player);
  });
  // A follower may ask its leader, and then answer for itself.
  for (const key of keys) await player.clients.read({ key });
}

async function lead(player: Player): Promise<void> {
  const { elections, clients, others, lesson } = player;
  const joint = player.hasChanged ? await concludeChanges(player) : undefined;
  if (await isLeaving(player)) return;
  await must(player, 'voters-campaign', 'an election, and all votes', async () => {
    // The node may have ignored the last candidate, and still lead.
    if (player.leader === undefined && (await isHeardLeading(player))) return true;
    await elections.call({ by: [...others] });
    return elections.isLeading;
  });
  elections.isFree = true;
  if (!(await serves(player, () => isLeaving(player)))) return;
  if (joint !== undefined) await mustLeaveJoint(player, joint);
  await bringAllUpToDate(player);
  // A newcomer then gets everything by a snapshot.
  if (lesson.features.includes('snapshot')) await clients.askForSnapshot();
  if (!lesson.features.includes('membership')) return;
  const voters = await votersOf(player);
  const next = voters.includes(newcomer) ? voters.filter((node) => node !== newcomer) : [...voters, newcomer];
  await must(
    player,
    'leader-serves',
    `an answer of 200 to a change of the voters to ${next.join(', ')}`,
    async () => {
      return (await askForMembers(player, player.time.patienceMs, next)) === 200;
    },
  );
}

/** Tries for long. Nothing hinders the node, and only its silence accuses it. */
async function must(
  player: Player,
  rule: RaftRuleName,
  expected: string,
  attempt: () => Promise<boolean>,
): Promise<void> {
  if (await player.time.repeated(attempt, (isDone) => isDone)) return;
  const seen = `it did not come for ${player.time.patienceMs} ms, although all are connected`;
  throw player.wasBusy
    ? new NotSetUp(expected, seen)
    : new Broken(expected, `n1 owed ${expected}; ${seen}`, rule);
}

/** The node leads, and sends all voters what they lack. */
async function bringAllUpToDate(player: Player): Promise<void> {
  const { index } = player.latestLog.last;
  const voters = await votersOf(player);
  await must(player, 'goes-back-to-agreement', 'the whole log sent to all voters', () =>
    Promise.resolve(
      voters.every((voter) => voter === askedNode || player.follower(voter).log.last.index >= index),
    ),
  );
}

/** As the node tells them, which goes by the last configuration in its log. */
async function votersOf({ client, peers, lesson }: Player): Promise<readonly NodeId[]> {
  const all = [askedNode, ...peers];
  if (!lesson.features.includes('membership')) return all;
  return membershipIn(await client.operate('GET', '/membership'))?.voters ?? all;
}

/** The latest change removes the node: it may be under way still. */
async function isLeaving(player: Player): Promise<boolean> {
  return !(await votersOf(player)).includes(askedNode);
}

/** Some configurations need the vote of the node. */
async function electAnyone(player: Player): Promise<void> {
  const isLed = (): boolean => player.leader !== undefined;
  if (isLed()) return;
  await player.letLead();
  if (isLed()) return;
  const { last } = player.latestLog;
  const peer = player.others.find(
    (other) =>
      isVoter(player.configurationOf(other), other) && isUpToDate(player.follower(other).log.last, last),
  );
  if (peer === undefined) return;
  await player.askForVote({ do: 'ask', peer });
  await player.letLead(peer);
}

async function isHeardLeading(player: Player): Promise<boolean> {
  const since = player.heard.length;
  await player.time.wait(heartbeatsHeard * heartbeatMs);
  return player.heard.slice(since).some(({ call }) => call.type === 'AppendEntries');
}

function hasAll({ leader }: Player): boolean {
  return leader !== undefined && leader.matched >= leader.log.last.index;
}

/**
 * The node goes by the last configuration in its log, whatever it was started with, and is a voter at the end.
 * @returns the joint configuration that it has to leave as leader
 */
async function concludeChanges(player: Player): Promise<Configuration | undefined> {
  const { leader } = player;
  if (leader?.hasCommittedAll !== true) return undefined;
  const last = player.configurationOf(leader.name);
  await mustGoBy(player, last);
  const voters = [askedNode, ...player.peers];
  if (!last.voters.includes(askedNode)) await changeByPeer(player, { voters, learners: [] }, false);
  return last.voters.includes(askedNode) && (last.joint ?? null) !== null ? last : undefined;
}
