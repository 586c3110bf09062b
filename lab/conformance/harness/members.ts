/** Steps that give the node another configuration: by a peer that leads, or by the node itself. */
import type { NodeId } from '../../formats/history/history.ts';
import { NotSetUp } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { realNode } from './settings.ts';
import type { Harness } from './harness.ts';

export const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
export const four = five.slice(0, 4);

/**
 * A peer leads, and replicates a configuration to the node as if it had been committed.
 * @param outgoing in a joint configuration, the old voters
 */
export async function replicateConfiguration(
  harness: Harness,
  { voters, learners = [], outgoing }: { voters: NodeId[]; learners?: NodeId[]; outgoing?: NodeId[] },
  { leader = harness.lead('n2'), isCommitted = true } = {},
): Promise<FakeLeader> {
  const joint = outgoing && { joint: { outgoing } };
  leader.append({ term: leader.term, configuration: { voters, learners, ...joint } });
  harness.judge.messages.votings = [{ voters, outgoing: outgoing ?? [] }];
  await leader.replicate(isCommitted ? leader.lastIndex : 0);
  return leader.replicate(isCommitted ? leader.lastIndex : 0);
}

/** As `HarnessClient.requestMembers`. From then on nobody but the node knows which configuration is in force. */
export function changeMembers(
  harness: Harness,
  withinMs: number,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<number | undefined> {
  harness.judge.messages.votings = [];
  return harness.client.requestMembers(withinMs, voters, learners);
}

/** As `changeMembers`, again and again for long, until the answer is 200. */
export function insistOnMembers(
  harness: Harness,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<number | undefined> {
  return harness.time.repeated(
    () => changeMembers(harness, harness.time.patienceMs, voters, learners),
    (status) => status === 200,
  );
}

const unsupported = 501;

/** Throws `NotSetUp` unless the node commits the change. */
export async function commitChange(
  harness: Harness,
  step: string,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<void> {
  const status = await insistOnMembers(harness, voters, learners);
  if (status === 200) return;
  // It may do without such changes, or first look for a leader that takes its place.
  const isFree = status === unsupported || !voters.includes(realNode);
  throw new NotSetUp(`n1 ${step}`, `it answers ${status ?? 'nothing'}`, isFree ? undefined : 'leader-serves');
}
