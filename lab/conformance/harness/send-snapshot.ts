/**
 * Helpers for test cases in which a fake leader sends the node a snapshot. The lab recorded that snapshot
 * earlier, in a trial run of the implementation under test (`learn.ts`).
 */
import type { RpcResponse, InstallSnapshot } from '../../formats/history/rpc.ts';
import type { LearnedSnapshot } from './commands.ts';
import { describeResponse } from './transcript.ts';
import * as must from './must.ts';
import { violation, Inconclusive } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { FakeLog } from './fake-log.ts';
import type { Harness } from './harness.ts';

export function learnedSnapshot({ commands }: Harness): LearnedSnapshot {
  if (commands.snapshot === undefined)
    throw new Inconclusive('the lab has learned a snapshot of n1', 'the node never sent one');
  return commands.snapshot;
}

/**
 * Starts a fake leader whose log contains only the snapshot that the lab recorded earlier. `term` is the term
 * of the snapshot's last entry.
 */
export function leadFromSnapshot(
  harness: Harness,
  name = 'n2',
  term = learnedSnapshot(harness).call.lastIncludedTerm,
): FakeLeader {
  const log = new FakeLog();
  log.install({ index: learnedSnapshot(harness).call.lastIncludedIndex, term });
  return harness.lead(name, log);
}

/** Sends one InstallSnapshot: the whole snapshot, unless `chunk` overrides its fields. */
export function sendChunk(
  harness: Harness,
  { name, term }: FakeLeader,
  chunk: Partial<InstallSnapshot> = {},
): Promise<RpcResponse | undefined> {
  const whole = { type: 'InstallSnapshot', term, offset: 0, done: true } as const;
  return harness.peers.call(name, { ...learnedSnapshot(harness).call, ...whole, ...chunk });
}

/** Sends the snapshot in two chunks, or only the first if `chunks` is 1. */
export async function sendSnapshot(
  harness: Harness,
  leader: FakeLeader,
  chunks = 2,
): Promise<RpcResponse | undefined> {
  const { data } = learnedSnapshot(harness).call;
  const first = await sendChunk(harness, leader, { data: data.slice(0, halfOf(data)), done: false });
  return chunks === 1 ? first : sendSecondChunk(harness, leader);
}

export function sendSecondChunk(harness: Harness, leader: FakeLeader): Promise<RpcResponse | undefined> {
  const { data } = learnedSnapshot(harness).call;
  return sendChunk(harness, leader, { data: data.slice(halfOf(data)), offset: halfOf(data) });
}

const halfOf = (data: string): number => Math.floor(data.length / 2);

/** Starts a fake leader, and sends its snapshot to the node. Retries until the node responds. */
export async function install(harness: Harness): Promise<FakeLeader> {
  const leader = leadFromSnapshot(harness);
  const response = await harness.time.retryUntil(() => sendSnapshot(harness, leader));
  if (response === undefined)
    throw new Inconclusive('n1 accepts a snapshot', 'it did not respond', 'takes-entries');
  if (response.term !== leader.term)
    throw new Inconclusive(
      'n1 accepts a snapshot',
      `the response was from another term (${describeResponse(response)})`,
    );
  leader.markMatched(leader.lastIndex);
  return leader;
}

/** Makes n2 the leader, and sends the node a snapshot whose last entry has the term `old.term + 1`. */
export async function installAfter(harness: Harness, old: FakeLeader): Promise<FakeLeader> {
  const lastIncludedTerm = old.term + 1;
  const leader = leadFromSnapshot(harness, 'n2', lastIncludedTerm);
  await sendChunk(harness, leader, { lastIncludedTerm });
  leader.markMatched(leader.lastIndex);
  return leader;
}

/** Elects the node, and asserts that its registers have the values of the snapshot. */
export async function mustHoldSnapshot(harness: Harness): Promise<void> {
  await harness.electNodeAndCommit('z', 'one');
  for (const [key, value] of learnedSnapshot(harness).holds)
    await must.readValue(harness, key, value, 'as in the snapshot');
}

/** Asserts that the node accepts the next entry of its leader. */
export async function mustAcceptNextEntry(leader: FakeLeader, when: string): Promise<void> {
  const before = leader.lastIndex;
  leader.write('x', 'three');
  const response = await leader.sendUntilResponse(before);
  if (response.success !== true)
    throw violation(`n1 to accept the entry after index ${before}`, `n1 rejected it ${when}`);
  leader.markMatched(leader.lastIndex);
}
