/** Helpers that change the node's configuration, through a fake leader or through the node itself. */
import type { NodeId } from '../../formats/history/history.ts';
import { Inconclusive } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { realNode } from './settings.ts';
import type { Harness } from './harness.ts';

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
  harness.judge.messages.voterConfigs = [{ voters, outgoing: outgoing ?? [] }];
  await leader.replicate(isCommitted ? leader.lastIndex : 0);
  return leader.replicate(isCommitted ? leader.lastIndex : 0);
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

/** Repeats `changeMembers` until the status is 200 or the liveness timeout expires. */
export function retryChangeMembers(
  harness: Harness,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<number | undefined> {
  return harness.time.retryUntil(
    () => changeMembers(harness, harness.time.livenessTimeoutMs, voters, learners),
    (status) => status === 200,
  );
}

const unsupported = 501;

/** Throws `Inconclusive` unless the node commits the change. */
export async function commitChange(
  harness: Harness,
  action: string,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<void> {
  const status = await retryChangeMembers(harness, voters, learners);
  if (status === 200) return;
  // Two refusals are not violations: a node need not support every kind of change, and it is allowed to
  // refuse its own removal until it has a successor.
  const mayRefuse = status === unsupported || !voters.includes(realNode);
  const seen = status === undefined ? 'it did not respond' : `it responded with status ${status}`;
  throw new Inconclusive(`n1 ${action}`, seen, mayRefuse ? undefined : 'leader-serves');
}
