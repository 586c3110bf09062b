/**
 * Helpers for test cases in which a fake leader sends the node a snapshot. The lab recorded that snapshot
 * earlier, in a trial run of the implementation under test (`learn.ts`).
 */
import type { RpcResponse, InstallSnapshot } from '../../formats/history/rpc.ts';
import type { LearnedSnapshot } from './commands.ts';
import * as must from './must.ts';
import { BlockedByProbe, Inconclusive, notApplicable, type Skipped } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { FakeLog } from './fake-log.ts';
import type { Harness } from './harness.ts';

/** Skips a test case for a node that keeps old entries after taking a snapshot, which Raft allows. */
export function sendsNoSnapshot(): Skipped {
  return notApplicable(
    'n1 retained the entries that a follower was missing, and sent those instead of a snapshot',
    'Keep at most RAFT_SNAPSHOT_ENTRIES entries that a snapshot covers.',
  );
}

export function learnedSnapshot({ commands }: Harness): LearnedSnapshot {
  if (commands.keepsEntries === true) throw sendsNoSnapshot();
  if (commands.snapshot !== undefined) return commands.snapshot;
  const precondition = 'the lab has learned a snapshot of n1';
  const why = commands.whyNoSnapshot ?? commands.obstacle?.message;
  if (why === undefined) throw new Inconclusive(precondition, 'the trial run recorded none');
  const unmet = new BlockedByProbe(precondition, why);
  unmet.exit = commands.snapshotExit;
  throw unmet;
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
  { name, term }: Pick<FakeLeader, 'name' | 'term'>,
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

export function sendSecondChunk(
  harness: Harness,
  leader: FakeLeader,
  chunk: Partial<InstallSnapshot> = {},
): Promise<RpcResponse | undefined> {
  const { data } = learnedSnapshot(harness).call;
  return sendChunk(harness, leader, { data: data.slice(halfOf(data)), offset: halfOf(data), ...chunk });
}

const halfOf = (data: string): number => Math.floor(data.length / 2);

/**
 * Repeats `send` until the node acknowledges the snapshot. Throws `Inconclusive` if the node is in a later
 * term, or never acknowledges it.
 */
export async function deliverSnapshot(
  { time, settings, heartbeatMs }: Harness,
  leader: FakeLeader,
  send: () => Promise<RpcResponse | undefined>,
): Promise<FakeLeader> {
  const { result, timeout } = await time.retry(
    send,
    (response) =>
      response !== undefined && (response.term > leader.term || response.nextOffset === undefined),
  );
  const precondition = `n1 accepts the snapshot of its leader ${leader.name}`;
  if (result === undefined || timeout !== undefined)
    throw new Inconclusive(precondition, 'it never acknowledged the last chunk', timeout, 'takes-entries');
  if (result.term > leader.term)
    throw new Inconclusive(precondition, `it had moved on to term ${result.term}`);
  const { index } = leader.log.base;
  leader.markMatched(index);
  leader.resendSnapshot = send;
  // Some nodes respond first and install the snapshot a moment later, as MIT's course prescribed in 2021.
  const endMs = time.nowMs + settings.electionMs[0];
  while (
    time.nowMs < endMs &&
    (await time.within(leader.send(index, index, leader.commitIndex, 'replication'), heartbeatMs))
      ?.success !== true
  )
    await time.wait(heartbeatMs);
  return leader;
}

/** Starts a fake leader, and makes the node install that leader's snapshot. */
export function install(harness: Harness, leader = leadFromSnapshot(harness)): Promise<FakeLeader> {
  return deliverSnapshot(harness, leader, () => sendSnapshot(harness, leader));
}

/** Makes n2 the leader, and sends the node a snapshot whose last entry has the term `old.term + 1`. */
export function installAfter(harness: Harness, old: FakeLeader): Promise<FakeLeader> {
  const lastIncludedTerm = old.term + 1;
  const leader = leadFromSnapshot(harness, 'n2', lastIncludedTerm);
  return deliverSnapshot(harness, leader, () => sendChunk(harness, leader, { lastIncludedTerm }));
}

/** Elects the node, and asserts that its registers have the values of the snapshot. */
export async function mustHoldSnapshot(harness: Harness): Promise<void> {
  await harness.electNodeAndCommit('z', 'one');
  for (const [key, value] of learnedSnapshot(harness).holds)
    await must.readValue(harness, key, value, 'as in the snapshot');
}

/** Asserts that the node accepts the next entry of its leader. */
export function mustAcceptNextEntry(leader: FakeLeader, when: string): Promise<void> {
  return must.acceptEntries(leader.write('x', 'three'), when);
}
