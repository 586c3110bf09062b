/** Actions that several test cases share. */
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { Call, RequestVote } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { lastIndexIn, isAppend, isVoteRequest } from './calls.ts';
import { onlyVotesOf } from './delivery.ts';
import { completes, ignoreNoResponse } from './outcome.ts';
import { realNode } from './settings.ts';
import type { FakeLeader } from './fake-leader.ts';
import type { FakeLog } from './fake-log.ts';
import type { CallPredicate } from './peers.ts';
import type { Harness } from './harness.ts';

/**
 * Cluster settings for test cases that restart the node. The election timeouts are long, so that the test
 * case can examine the restarted node before the node starts an election.
 */
export const afterRestart = { powerCuts: true, electionMs: [1_000, 1_500] } as const;

/** How long a slow node may take to begin a requested leadership transfer. */
const transferRequestMs = 4_000;

/**
 * How long to watch for a response that the node must not send yet. This is long enough for a faulty node to
 * respond, and short enough that a leader does not step down in the meantime.
 */
export const prematureWaitMs = 150;

/**
 * Waits for a response that a correct node must not send yet, and resolves with undefined if none comes. On
 * an overloaded machine the node may get no CPU time during `ms`. So after `ms`, the wait continues until the
 * node has responded to a /status request, which shows that the node has run. A response is not premature if a
 * disk stall may have ended by itself before it.
 */
export async function prematureResponse<T>(
  harness: Harness,
  response: Promise<T>,
  ms = prematureWaitMs,
): Promise<T | undefined> {
  const premature = response.then((value) => (harness.disk.stallLeftMs > 0 ? value : undefined));
  const inTime = await harness.time.within(premature, ms);
  if (inTime !== undefined) return inTime;
  const [, timeoutMs] = harness.settings.electionMs;
  // The timeout is needed because a node that is blocked on its disk may serve nothing.
  const other = harness.client.operate('GET', '/status', { timeoutMs }).catch(ignoreNoResponse);
  return Promise.race([premature, other.then(() => undefined)]);
}

/**
 * Waits until the node has sent several heartbeats to n4 in `term`. The heartbeats reveal the node's commit
 * index.
 */
export async function waitForHeartbeats(harness: Harness, term: number): Promise<void> {
  const since = harness.peers.received.length;
  const count = (): number => {
    let [heartbeats, sent] = [0, 0];
    for (const { to, call } of harness.peers.received.slice(since)) {
      if (to !== 'n4' || !isAppend(call) || call.term !== term) continue;
      // Appends with new entries are not counted, because many of them can be sent at once.
      if (lastIndexIn(call) <= sent) heartbeats += 1;
      sent = Math.max(sent, lastIndexIn(call));
    }
    return heartbeats;
  };
  await harness.time.until('n1 keeps sending heartbeats', () => count() >= heartbeatsAwaited);
}

/** More than one, because a heartbeat may have been sent before the node handled its latest responses. */
const heartbeatsAwaited = 4;

/**
 * Waits until the node, as leader, has repaired its followers' logs. Some leaders do that only when they have a
 * new entry to send. That is a bug of its own, so the node is sent a write if it does not act by itself.
 * @param rule the rule under which the failure is filed if the write does not help either
 */
export async function waitForRepair(
  { time, client, settings }: Harness,
  precondition: string,
  isRepaired: () => boolean,
  rule: RaftRuleName,
): Promise<void> {
  if (await completes(time.until(precondition, isRepaired, { withinMs: 2 * settings.electionMs[1] }))) return;
  void client.write('z', 'one');
  await time.until(precondition, isRepaired, { requiredBy: () => rule, proves: () => 'followers-catch-up' });
}

/**
 * Makes the fake peer n2 the leader. For each of `values`, n2 replicates a write of that value to key x,
 * without committing it.
 */
export function followLeader(harness: Harness, ...values: readonly string[]): Promise<FakeLeader> {
  const leader = harness.lead('n2').write('x', ...values);
  return leader.replicate();
}

/** Waits until the node requests votes in a term greater than the term `earlier`. */
export function waitForElection(harness: Harness, earlier = 0): Promise<RequestVote> {
  const since = harness.peers.received.length;
  const requests = (): RequestVote[] => harness.peers.rpcsSince(since).filter(isVoteRequest);
  return harness.time.until('n1 starts an election', () => requests().find(({ term }) => term > earlier), {
    requiredBy: () =>
      harness.ruleRequiringElection(since) === 'voters-campaign' ? 'voters-campaign' : undefined,
    proves: () => harness.peers.ruleOfSilence(since),
  });
}

/**
 * Stops the fake leader and waits until the node starts an election. Only the peers in `voters` receive the
 * node's vote requests.
 */
export function startCampaign(
  harness: Harness,
  earlier = 0,
  voters: readonly NodeId[] = [],
): Promise<RequestVote> {
  harness.stopLeader();
  harness.peers.deliveryFilter = onlyVotesOf(...voters);
  return waitForElection(harness, earlier);
}

/** Stops the fake leader, then restarts the node after a power cut. */
export function restartWithoutLeader(harness: Harness): Promise<void> {
  harness.stopLeader();
  return harness.restart();
}

export async function pauseNode({ judge, cluster }: Harness): Promise<void> {
  judge.event('n1 is paused (SIGSTOP)', 'paused');
  await cluster.pause(realNode);
}

const inputNames = { tick: 'its tick', request: 'requests', response: 'responses', client: 'clients' };

/** Resumes the node once everything that was sent to it has arrived. */
export async function resumeNode({ judge, cluster, time, heartbeatMs, inputOrder }: Harness): Promise<void> {
  await time.wait(heartbeatMs);
  const order = inputOrder?.map((kind) => inputNames[kind]).join(', then ');
  judge.event(`n1 is resumed (SIGCONT)${order === undefined ? '' : `, and handles ${order}`}`, 'up');
  await cluster.resume(realNode);
}

/** Resets the log of a peer to the entries that every log starts with. */
export function clearLog(harness: Harness, peer: NodeId): FakeLog {
  const { log } = harness.peers.follower(peer);
  log.clear(harness.commands.first);
  return log;
}

/** Stops the fake leader and isolates the node for longer than its maximum election timeout. */
export async function waitOutLeader(harness: Harness): Promise<void> {
  harness.stopLeader();
  await harness.peers.whileIsolated(() =>
    harness.time.wait(harness.settings.electionMs[1] + harness.heartbeatMs),
  );
}

/** Requests a leadership transfer, and waits until the node sends TimeoutNow to the successor. */
export async function waitForTimeoutNow(harness: Harness, successor: NodeId): Promise<void> {
  const since = harness.peers.received.length;
  void harness.client.requestTransfer(successor);
  const isTimeoutNow: CallPredicate = (call, to) => to === successor && call.type === 'TimeoutNow';
  // A leader abandons a transfer after an election timeout (thesis §3.10), so a longer wait would be wasted.
  const withinMs = transferRequestMs + harness.settings.electionMs[1];
  await harness.peers.waitForRpc(`n1 sends TimeoutNow to ${successor}`, isTimeoutNow, { since, withinMs });
}

/**
 * Asks the node to transfer leadership, and returns the TimeoutNow that it has sent to the peer `to`, if any.
 * @param successor the target that the transfer request names; `to` by default
 * @param since RPCs before this index of `peers.received` are ignored
 */
export async function tryTransfer(
  harness: Harness,
  to: NodeId,
  successor = to,
  since = harness.peers.received.length,
): Promise<Call | undefined> {
  await harness.client.requestTransfer(successor, harness.settings.electionMs[1]);
  return harness.peers.received.slice(since).find((rpc) => rpc.to === to && rpc.call.type === 'TimeoutNow')
    ?.call;
}
