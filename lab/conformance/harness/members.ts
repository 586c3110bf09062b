/** Steps that give the node another configuration: by a peer that leads, or by the node itself. */
import type { NodeId } from '../../formats/history/history.ts';
import { NotSetUp } from './outcome.ts';
import type { PlayedLeader } from './fake-leader.ts';
import { realNode } from './settings.ts';
import type { Scene } from './harness.ts';

export const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
export const four = five.slice(0, 4);

/**
 * A peer leads, and replicates a configuration to the node as if it had been committed.
 * @param outgoing in a joint configuration, the old voters
 */
export async function replicateConfiguration(
  scene: Scene,
  { voters, learners = [], outgoing }: { voters: NodeId[]; learners?: NodeId[]; outgoing?: NodeId[] },
  { leader = scene.lead('n2'), isCommitted = true } = {},
): Promise<PlayedLeader> {
  const joint = outgoing && { joint: { outgoing } };
  leader.append({ term: leader.term, configuration: { voters, learners, ...joint } });
  scene.judge.messages.votings = [{ voters, outgoing: outgoing ?? [] }];
  await leader.replicate(isCommitted ? leader.lastIndex : 0);
  return leader.replicate(isCommitted ? leader.lastIndex : 0);
}

/** As `SceneClient.askForMembers`. From then on nobody but the node knows which configuration is in force. */
export function changeMembers(
  scene: Scene,
  withinMs: number,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<number | undefined> {
  scene.judge.messages.votings = [];
  return scene.client.askForMembers(withinMs, voters, learners);
}

/** As `changeMembers`, again and again for long, until the answer is 200. */
export function insistOnMembers(
  scene: Scene,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<number | undefined> {
  return scene.time.repeated(
    () => changeMembers(scene, scene.time.patienceMs, voters, learners),
    (status) => status === 200,
  );
}

const unsupported = 501;

/** Throws `NotSetUp` unless the node commits the change. */
export async function commitChange(
  scene: Scene,
  step: string,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<void> {
  const status = await insistOnMembers(scene, voters, learners);
  if (status === 200) return;
  // It may do without such changes, or first look for a leader that takes its place.
  const isFree = status === unsupported || !voters.includes(realNode);
  throw new NotSetUp(`n1 ${step}`, `it answers ${status ?? 'nothing'}`, isFree ? undefined : 'leader-serves');
}
