/** Steps that the questions about snapshots share: a peer leads, and sends the snapshot that the lab has learned. */
import type { Answer, InstallSnapshot } from '../../formats/history/rpc.ts';
import type { LearnedSnapshot } from './commands.ts';
import { describeResponse } from './transcript.ts';
import * as must from './must.ts';
import { RuleBreach, NotSetUp } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { FakeLog } from './fake-log.ts';
import type { Harness } from './harness.ts';

export function learnedSnapshot({ commands }: Harness): LearnedSnapshot {
  if (commands.snapshot === undefined)
    throw new NotSetUp('a node of this kind sends a snapshot', 'none ever did');
  return commands.snapshot;
}

/** n2, or another node, leads, and its log begins behind a snapshot, whose last entry is of `term`. */
export function leadBehindSnapshot(
  harness: Harness,
  name = 'n2',
  term = learnedSnapshot(harness).call.lastIncludedTerm,
): FakeLeader {
  const log = new FakeLog();
  log.install({ index: learnedSnapshot(harness).call.lastIncludedIndex, term });
  return harness.lead(name, log);
}

/** The leader sends the whole snapshot, or a piece of it. */
export function sendPiece(
  harness: Harness,
  { name, term }: FakeLeader,
  piece: Partial<InstallSnapshot> = {},
): Promise<Answer | undefined> {
  const whole = { type: 'InstallSnapshot', term, offset: 0, done: true } as const;
  return harness.peers.call(name, { ...learnedSnapshot(harness).call, ...whole, ...piece });
}

/** The snapshot comes in two pieces, of which `pieces` are sent. */
export async function sendSnapshot(
  harness: Harness,
  leader: FakeLeader,
  pieces = 2,
): Promise<Answer | undefined> {
  const { data } = learnedSnapshot(harness).call;
  const first = await sendPiece(harness, leader, { data: data.slice(0, halfOf(data)), done: false });
  return pieces === 1 ? first : sendSecondPiece(harness, leader);
}

export function sendSecondPiece(harness: Harness, leader: FakeLeader): Promise<Answer | undefined> {
  const { data } = learnedSnapshot(harness).call;
  return sendPiece(harness, leader, { data: data.slice(halfOf(data)), offset: halfOf(data) });
}

const halfOf = (data: string): number => Math.floor(data.length / 2);

/** The node installs the snapshot of its leader. */
export async function install(harness: Harness): Promise<FakeLeader> {
  const leader = leadBehindSnapshot(harness);
  const answer = await harness.time.repeated(() => sendSnapshot(harness, leader));
  if (answer === undefined) throw new NotSetUp('n1 takes a snapshot', 'it did not answer', 'takes-entries');
  if (answer.term !== leader.term)
    throw new NotSetUp('n1 takes a snapshot', `it answered ${describeResponse(answer)}`);
  leader.knows(leader.lastIndex);
  return leader;
}

/** The node follows `old`, and then installs the snapshot of n2, whose entries end in the next term. */
export async function installAfter(harness: Harness, old: FakeLeader): Promise<FakeLeader> {
  const lastIncludedTerm = old.term + 1;
  const leader = leadBehindSnapshot(harness, 'n2', lastIncludedTerm);
  await sendPiece(harness, leader, { lastIncludedTerm });
  leader.knows(leader.lastIndex);
  return leader;
}

/** The node leads, and its registers hold the values of the snapshot. */
export async function mustHoldSnapshot(harness: Harness): Promise<void> {
  await harness.letLeadAndCommit('z', 'one');
  for (const [key, value] of learnedSnapshot(harness).holds)
    await must.hold(harness, key, value, 'as in the snapshot');
}

/** Throws `RuleBreach` if the node refuses the next entry of its leader's log. */
export async function mustGoOn(leader: FakeLeader, when: string): Promise<void> {
  const before = leader.lastIndex;
  leader.write('x', 'three');
  const answer = await leader.ask(before);
  if (answer.success !== true)
    throw new RuleBreach(`"success" for the entry after ${before}`, `n1 refuses it ${when}`);
  leader.knows(leader.lastIndex);
}
