/** Helpers that change the node's configuration, through a fake leader or through the node itself. */
import { hasSameVoters, type VoterConfig } from '../../check/invariants/quorums.ts';
import { membershipIn } from '../../run/client/contract-client.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { ignoreNoResponse, Inconclusive } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { heartbeatMs, realNode } from './settings.ts';
import type { Harness } from './harness.ts';
import type { Timeout } from './witness.ts';

export const fiveVoters = ['n1', 'n2', 'n3', 'n4', 'n5'];
export const fourVoters = fiveVoters.slice(0, 4);

/**
 * Makes a fake leader replicate a configuration entry to the node, by default as committed.
 * @param outgoing the old voters, for a joint configuration
 */
export async function replicateConfiguration(
  harness: Harness,
  { voters, learners = [], outgoing }: { voters: NodeId[]; learners?: NodeId[]; outgoing?: NodeId[] },
  { leader = harness.lead('n2'), isCommitted = true } = {},
): Promise<FakeLeader> {
  const joint = outgoing && { joint: { outgoing } };
  leader.append({ term: leader.term, configuration: { voters, learners, ...joint } });
  await (isCommitted ? leader.commit() : leader.replicate());
  if (isCommitted) await confirmConfiguration(harness, { voters, outgoing: outgoing ?? [] });
  return leader;
}

/**
 * Waits until the node reports a committed configuration. From then on, the harness no longer accepts quorums
 * of earlier configurations.
 */
export async function confirmConfiguration(harness: Harness, config: VoterConfig): Promise<void> {
  const reported = await pollConfiguration(harness, config).catch(ignoreNoResponse);
  if (reported !== undefined && hasSameVoters(reported, config))
    harness.judge.messages.voterConfigs = [config];
}

/**
 * How long to wait for the node to apply a committed configuration. A correct node needs this long only on an
 * overloaded machine.
 */
const appliedMs = 2_000;

/**
 * Polls GET /membership until the node reports `wanted` or `withinMs` has passed. Returns the configuration
 * that the node reported last, if any.
 */
export async function pollConfiguration(
  { client, time, judge }: Harness,
  wanted: VoterConfig,
  withinMs = appliedMs,
): Promise<VoterConfig | undefined> {
  const endMs = time.nowMs + withinMs;
  // Back off exponentially, because frequent polls would flood the transcript.
  for (let pauseMs = heartbeatMs; ; pauseMs *= 2) {
    const response = await client.operate('GET', '/membership');
    const membership = membershipIn(response);
    const reported = membership && { voters: membership.voters, outgoing: membership.joint?.outgoing ?? [] };
    if (reported !== undefined) judge.transcript.addAlias(reported, response);
    if ((reported !== undefined && hasSameVoters(reported, wanted)) || time.nowMs >= endMs) return reported;
    await time.wait(pauseMs);
  }
}

/**
 * Requests a membership change from the node. The harness cannot tell when the change takes effect. From now
 * on, the harness therefore does not check that the node's elections and commits have a quorum.
 */
export function changeMembers(
  harness: Harness,
  withinMs: number,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<number | undefined> {
  harness.judge.messages.voterConfigs = [];
  return harness.client.requestMembers(withinMs, voters, learners);
}

/** The HTTP status of a change that the node does not support. */
export const unsupported = 501;

/**
 * Repeats `changeMembers` until the status is 200 or the liveness timeout expires. A node need not support
 * every kind of change, so the function also stops at status 501, without a `Timeout`.
 */
export function retryChangeMembers(
  harness: Harness,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<{ readonly result: number | undefined; readonly timeout?: Timeout }> {
  return harness.time.retry(
    () => changeMembers(harness, harness.time.livenessTimeoutMs, voters, learners),
    (status) => status === 200 || status === unsupported,
  );
}

/** Throws `Inconclusive` unless the node commits the change. */
export async function commitChange(
  harness: Harness,
  action: string,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<void> {
  const { result: status, timeout } = await retryChangeMembers(harness, voters, learners);
  if (status === 200) return;
  // A leader is allowed to refuse its own removal until it has a successor.
  const requiredBy = voters.includes(realNode) ? 'leader-serves' : undefined;
  const seen = status === undefined ? 'it did not respond' : `it responded with status ${status}`;
  throw new Inconclusive(`n1 ${action}`, seen, timeout, requiredBy);
}
