/**
 * The final phase of every scenario. The lab heals all faults, and checks that the node still works both as
 * leader and as follower. This exposes any lasting damage from the scenario's steps.
 */
import type { Configuration } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isAppend, isCampaign, isPreVote, logEndIn } from '../harness/calls.ts';
import { unsupported } from '../harness/members.ts';
import { Inconclusive, provenViolation, violation, type Claim } from '../harness/outcome.ts';
import { heartbeatMs, realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { membershipIn } from '../../run/client/contract-client.ts';

import { isUpToDate } from '../../check/invariants/term-log.ts';
import { changeByPeer, mustUseConfiguration, mustLeaveJoint } from './change-members.ts';
import type { StepExecutor } from './step-executor.ts';
import type { CorrectPeers } from './correct-peers.ts';

const keys = ['x', 'y'] as const;
/** At most this many peers with outdated logs request the node's vote. */
const staleCandidatesMax = 2;
/** A node that sends no heartbeat for this many heartbeat intervals is not considered leader. */
const heartbeatsAwaited = 3;
/** The liveness check ends with a membership change that adds n6 as a voter, or removes n6 if it is one. */
const newNode = 'n6';
/** A node that rejects every possible request in this many terms is stuck, however loaded the machine is. */
const rejectingTerms = 4;

export async function checkLiveness(executor: StepExecutor): Promise<void> {
  const { harness, peers, elections, clients } = executor;
  peers.history.step = 'the end';
  await executor.resumeNode();
  await executor.resumeDisk();
  // Wait before reconnecting the peers. A faulty node may have acknowledged a write without a majority. The
  // lab must record that response while the peers are still cut off, or the response would look legitimate.
  await harness.time.wait(heartbeatMs);
  await checkWithoutFakeLeader(executor);
  elections.isUnrestricted = false;
  await checkAsFollower(executor);
  await checkAsLeader(executor);
  await clients.finish();
  await harness.checkResponses();
  executor.checkInvariants();
}

/**
 * If no fake peer is leader, asserts that the node becomes or remains leader. The assertion is skipped if a
 * peer has a newer log than the node, or if the node is being removed from the cluster.
 */
async function checkWithoutFakeLeader(executor: StepExecutor): Promise<void> {
  const { harness, peers, elections } = executor;
  await elections.connect({ to: [...peers.others], open: true });
  if (peers.leader !== undefined) return;
  const since = harness.peers.received.length;
  const isExcused = async (): Promise<boolean> => campaignsWithOlderLog(peers, since) || isLeaving(harness);
  if (await isExcused()) return;
  elections.isUnrestricted = true;
  elections.isLeading = await checkServing(executor, isExcused);
  if (!elections.isLeading) return;
  await checkReplication(harness);
  if (!executor.hasChangedMembers) return;
  // Poll the configuration, because a membership change from an earlier step may still be in progress.
  await mustSucceed(
    harness,
    { filedUnder: 'latest-configuration' },
    'the latest configuration in its log',
    async () => {
      const { index } = harness.peers.latestLog.last;
      const { voters } = peers.configurationOf(
        peers.others.find((peer) => harness.peers.has(peer, index)) ?? '',
      );
      return String(voters.toSorted()) === String((await votersOf(harness)).toSorted());
    },
  );
}

/** Returns whether a peer has a newer log than the node's last vote request among the RPCs after `since`. */
function campaignsWithOlderLog({ harness, others }: CorrectPeers, since: number): boolean {
  const request = harness.peers.rpcsSince(since).findLast(isCampaign);
  if (request === undefined) return false;
  return others.some((peer) => !isUpToDate(logEndIn(request), harness.peers.follower(peer).log.last));
}

/**
 * Asserts that the node serves reads, a write and a retry of that write. When a request fails, `isExcused` is
 * asked whether the node has a valid reason not to be leader. If so, returns false instead of throwing.
 */
async function checkServing(
  { harness, clients }: StepExecutor,
  isExcused: () => Promise<boolean>,
): Promise<boolean> {
  // Some nodes append their own commands at startup, and serve clients only once those are committed. Wait
  // for that, because the node may have restarted.
  if (harness.commands.hasOwnEntries) await harness.waitUntilServing();
  const duties = new Map<string, () => Promise<boolean>>();
  // Read before writing. A new leader that omits its no-op entry could serve a stale read, and a write would
  // hide that bug.
  for (const key of keys) duties.set(`a response to a read of ${key}`, () => clients.read({ key }));
  duties.set('an acknowledged write', async () => (await clients.write({ key: 'z' })) === 'ok');
  if (harness.features.includes('idempotency'))
    duties.set(
      'an acknowledgement of the retried write',
      async () => (await clients.retry({ back: 0 })) === 'ok',
    );
  const duty: { isExcused: boolean } = { isExcused: false };
  for (const [expected, attempt] of duties) {
    await mustSucceed(harness, { filedUnder: 'leader-serves' }, expected, async () => {
      if (await attempt()) return true;
      duty.isExcused = await isExcused();
      return duty.isExcused;
    });
    if (duty.isExcused) return false;
  }
  return true;
}

/** Makes a fake peer the leader, and asserts that the node accepts that leader's whole log. */
async function checkAsFollower({ harness, peers, clients }: StepExecutor): Promise<void> {
  // Peers with outdated logs request votes, which a correct node rejects.
  const laggards = harness.peers.voters.filter((peer) => !hasLatestLog(harness, peer));
  for (const peer of laggards.slice(0, staleCandidatesMax)) await peers.requestVote({ do: 'ask', peer });
  await electAnyone(peers);
  // The new entry matters: a node that has committed the whole log may reject every other request.
  await peers.append(['z'], 'all');
  const entry = `entry ${peers.leader?.lastIndex ?? harness.peers.latestLog.last.index}`;
  const { rejectedCatchUps } = peers;
  const isReplicated = async (): Promise<boolean> => {
    stepDownIfOutdated(peers);
    if (peers.leader === undefined) await electAnyone(peers);
    // No peer can be elected if the node has the newest log, or if it refuses a deciding vote.
    if (peers.leader === undefined) return true;
    if (!peers.leader.isReplicated) await peers.append([], 'all');
    return peers.replicator?.leader.isReplicated === true;
  };
  const isRejecting = (): boolean => peers.rejectedCatchUps - rejectedCatchUps >= rejectingTerms;
  await mustSucceed(
    harness,
    { filedUnder: 'takes-entries', proves: 'takes-entries' },
    `an acknowledgement of ${entry}`,
    isReplicated,
    isRejecting,
  );
  // Read while the node is a follower, because it may serve reads itself, with a read index from its leader.
  for (const key of keys) await clients.read({ key });
}

/** Asserts that the node wins an election, serves clients, replicates its log, and changes the membership. */
async function checkAsLeader(executor: StepExecutor): Promise<void> {
  const { harness, peers, elections, clients } = executor;
  const joint = executor.hasChangedMembers ? await checkLatestConfiguration(executor) : undefined;
  if (await isLeaving(harness)) return;
  const wasLed = peers.leader !== undefined;
  const since = harness.peers.received.length;
  await mustSucceed(harness, { filedUnder: 'voters-campaign' }, 'an election win', async () => {
    // The node may still be leader, if it ignored the most recent vote request from a peer.
    if (peers.leader === undefined && (await sendsHeartbeats(harness))) return true;
    await elections.runElection({ by: [...peers.others] });
    if (!elections.isLeading && !wasLed && campaignsWithOlderLog(peers, since))
      throw new Inconclusive('a peer brings the log of n1 up to date', 'no peer could win an election');
    return elections.isLeading;
  });
  elections.isUnrestricted = true;
  if (!(await checkServing(executor, () => isLeaving(harness)))) return;
  if (joint !== undefined) await mustLeaveJoint(harness, joint);
  await checkReplication(harness);
  // Compacting the log forces the node to send a snapshot to the voter that is added next.
  if (harness.features.includes('snapshot')) await clients.requestSnapshot();
  if (!harness.features.includes('membership')) return;
  const voters = await votersOf(harness);
  const next = voters.includes(newNode) ? voters.filter((node) => node !== newNode) : [...voters, newNode];
  const changes = async (): Promise<boolean> => {
    const status = await harness.client.requestMembers(harness.time.livenessTimeoutMs, next);
    return status === 200 || status === unsupported;
  };
  await mustSucceed(
    harness,
    { filedUnder: 'leader-serves' },
    `a successful change to the voters ${next.join(', ')}`,
    changes,
  );
}

/**
 * Repeats `attempt` until it succeeds. If the liveness timeout expires first, the node has failed.
 * On an overloaded machine, the timeout makes the result inconclusive instead.
 * @param isUnrelatedToLoad returns whether the node's responses rule out overload as the cause
 */
async function mustSucceed(
  { time }: Harness,
  claim: Claim,
  expected: string,
  attempt: () => Promise<boolean>,
  isUnrelatedToLoad = (): boolean => false,
): Promise<void> {
  const { timeout } = await time.retry(attempt, (isDone) => isDone);
  if (timeout === undefined) return;
  const seen = `did not happen within ${time.livenessTimeoutMs} ms, although all nodes were connected`;
  const message = `n1 was required to produce ${expected}, but that ${seen}`;
  if (isUnrelatedToLoad()) throw provenViolation({ timedOut: timeout }, expected, message, claim);
  throw time.wasOverloaded
    ? new Inconclusive(expected, `it ${seen}`)
    : violation({ timedOut: timeout }, expected, message, claim);
}

/** Asserts that the node, as leader, replicates its log to all voters. */
async function checkReplication(harness: Harness): Promise<void> {
  const { index } = harness.peers.latestLog.last;
  const voters = await votersOf(harness);
  await mustSucceed(
    harness,
    { filedUnder: 'goes-back-to-agreement', proves: 'followers-catch-up' },
    'replication of the whole log to all voters',
    () => Promise.resolve(voters.every((voter) => voter === realNode || harness.peers.has(voter, index))),
  );
}

/** Returns the voters that the node reports, which come from the latest configuration in its log. */
async function votersOf({ client, voters, features }: Harness): Promise<readonly NodeId[]> {
  if (!features.includes('membership')) return voters;
  return membershipIn(await client.operate('GET', '/membership'))?.voters ?? voters;
}

/** Returns whether the latest configuration, committed or not, removes the node. */
async function isLeaving(harness: Harness): Promise<boolean> {
  return !(await votersOf(harness)).includes(realNode);
}

/**
 * Makes any fake peer the leader, if possible. If the peers alone are not a quorum, a peer first requests the
 * node's vote.
 */
async function electAnyone(peers: CorrectPeers): Promise<void> {
  if (peers.leader === undefined) await peers.electPeer();
  if (peers.leader !== undefined) return;
  const peer = peers.others.find((other) => peers.isVoter(other) && hasLatestLog(peers.harness, other));
  if (peer === undefined) return;
  await peers.requestVote({ do: 'ask', peer });
  await peers.electPeer(peer);
}

/**
 * Makes the fake leader step down if the node has sent an RPC of a later term, even one that the lab dropped. A
 * node may ignore an outdated leader, which then learns of the later term only from the node's own requests.
 */
function stepDownIfOutdated(peers: CorrectPeers): void {
  const { leader, harness } = peers;
  if (leader === undefined) return;
  const later = harness.peers.rpcsSince(0).findLast((call) => !isPreVote(call) && call.term > leader.term);
  if (later !== undefined) peers.stepDown(leader, later.term);
}

function hasLatestLog({ peers }: Harness, peer: NodeId): boolean {
  return isUpToDate(peers.follower(peer).log.last, peers.latestLog.last);
}

async function sendsHeartbeats({ peers, time }: Harness): Promise<boolean> {
  const since = peers.received.length;
  await time.wait(heartbeatsAwaited * heartbeatMs);
  return peers.rpcsSince(since).some(isAppend);
}

/**
 * Asserts that the node uses the latest configuration in its log. If that configuration removes the node, a
 * fake leader adds it back as a voter.
 * @returns the configuration if it is a joint one, and otherwise undefined. With a joint configuration, the
 * node must complete the membership change once it is leader.
 */
async function checkLatestConfiguration({
  harness,
  peers,
}: StepExecutor): Promise<Configuration | undefined> {
  if (peers.leader?.isFullyCommitted !== true) return undefined;
  const last = peers.configurationOf(peers.leader.name);
  await mustUseConfiguration(harness, last);
  if (!last.voters.includes(realNode))
    await changeByPeer(peers, { voters: harness.voters, learners: [] }, false);
  return last.voters.includes(realNode) && (last.joint ?? null) !== null ? last : undefined;
}
