/** Steps that the questions about snapshots share: a peer leads, and sends the snapshot that the lab has learned. */
import type { Answer, InstallSnapshot } from '../../formats/history/rpc.ts';
import type { LearnedSnapshot } from './commands.ts';
import { answerInWords } from './transcript.ts';
import * as must from './must.ts';
import { RuleBreach, NotSetUp } from './outcome.ts';
import type { PlayedLeader } from './fake-leader.ts';
import { PlayedLog } from './fake-log.ts';
import type { Scene } from './harness.ts';

export function learnedSnapshot({ commands }: Scene): LearnedSnapshot {
  if (commands.snapshot === undefined)
    throw new NotSetUp('a node of this kind sends a snapshot', 'none ever did');
  return commands.snapshot;
}

/** n2, or another node, leads, and its log begins behind a snapshot, whose last entry is of `term`. */
export function leadBehindSnapshot(
  scene: Scene,
  name = 'n2',
  term = learnedSnapshot(scene).call.lastIncludedTerm,
): PlayedLeader {
  const log = new PlayedLog();
  log.install({ index: learnedSnapshot(scene).call.lastIncludedIndex, term });
  return scene.lead(name, log);
}

/** The leader sends the whole snapshot, or a piece of it. */
export function sendPiece(
  scene: Scene,
  { name, term }: PlayedLeader,
  piece: Partial<InstallSnapshot> = {},
): Promise<Answer | undefined> {
  const whole = { type: 'InstallSnapshot', term, offset: 0, done: true } as const;
  return scene.peers.call(name, { ...learnedSnapshot(scene).call, ...whole, ...piece });
}

/** The snapshot comes in two pieces, of which `pieces` are sent. */
export async function sendSnapshot(
  scene: Scene,
  leader: PlayedLeader,
  pieces = 2,
): Promise<Answer | undefined> {
  const { data } = learnedSnapshot(scene).call;
  const first = await sendPiece(scene, leader, { data: data.slice(0, halfOf(data)), done: false });
  return pieces === 1 ? first : sendSecondPiece(scene, leader);
}

export function sendSecondPiece(scene: Scene, leader: PlayedLeader): Promise<Answer | undefined> {
  const { data } = learnedSnapshot(scene).call;
  return sendPiece(scene, leader, { data: data.slice(halfOf(data)), offset: halfOf(data) });
}

const halfOf = (data: string): number => Math.floor(data.length / 2);

/** The node installs the snapshot of its leader. */
export async function install(scene: Scene): Promise<PlayedLeader> {
  const leader = leadBehindSnapshot(scene);
  const answer = await scene.time.repeated(() => sendSnapshot(scene, leader));
  if (answer === undefined) throw new NotSetUp('n1 takes a snapshot', 'it did not answer', 'takes-entries');
  if (answer.term !== leader.term)
    throw new NotSetUp('n1 takes a snapshot', `it answered ${answerInWords(answer)}`);
  leader.knows(leader.lastIndex);
  return leader;
}

/** The node follows `old`, and then installs the snapshot of n2, whose entries end in the next term. */
export async function installAfter(scene: Scene, old: PlayedLeader): Promise<PlayedLeader> {
  const lastIncludedTerm = old.term + 1;
  const leader = leadBehindSnapshot(scene, 'n2', lastIncludedTerm);
  await sendPiece(scene, leader, { lastIncludedTerm });
  leader.knows(leader.lastIndex);
  return leader;
}

/** The node leads, and its registers hold the values of the snapshot. */
export async function mustHoldSnapshot(scene: Scene): Promise<void> {
  await scene.letLeadAndCommit('z', 'one');
  for (const [key, value] of learnedSnapshot(scene).holds)
    await must.hold(scene, key, value, 'as in the snapshot');
}

/** Throws `RuleBreach` if the node refuses the next entry of its leader's log. */
export async function mustGoOn(leader: PlayedLeader, when: string): Promise<void> {
  const before = leader.lastIndex;
  leader.write('x', 'three');
  const answer = await leader.ask(before);
  if (answer.success !== true)
    throw new RuleBreach(`"success" for the entry after ${before}`, `n1 refuses it ${when}`);
  leader.knows(leader.lastIndex);
}
