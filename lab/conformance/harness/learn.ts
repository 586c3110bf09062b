/**
 * Probes a node before it is tested. The encoding of commands and snapshots is up to the implementation, so
 * the harness elects the node, sends it writes, and records the entries and the snapshot that it replicates.
 */
import type { LogEntry } from '../../formats/history/rpc.ts';
import { isAppend } from './calls.ts';
import {
  sessionWrites,
  standardWrites,
  type Commands,
  type LearnedSnapshot,
  type LearnedWrite,
} from './commands.ts';
import { allDelivered } from './delivery.ts';
import type { Harness } from './harness.ts';
import { Inconclusive } from './outcome.ts';
import type { NodeProfile, ProfileRequest, Supply } from './profile.ts';

/**
 * To trigger a snapshot, the harness sends `snapshotsWritten * snapshotEntries` writes. A factor of 1 may be
 * too low, because some nodes retain their latest entries when they compact the log.
 */
const snapshotsWritten = 3;
/**
 * How often the harness tries to obtain a snapshot. An attempt fails if the node has not compacted its log
 * yet, and so sends entries instead.
 */
const snapshotAttemptsMax = 3;
/** With each further attempt to obtain a snapshot, the harness waits this much longer for log compaction. */
const compactionMs = 500;
const firstWrite = { key: 'y', value: 'first' };

/**
 * How many writes to the key z are recorded for the final liveness check. The check may have to elect two
 * fake leaders, and each of them appends one of these writes.
 */
const finalWrites = 2;
/**
 * How many filler writes are sent concurrently. Some nodes number their commands, and filler writes only
 * serve to raise that number.
 */
const fillerBatch = 10;

/**
 * The time allowed for a response (`paceMs`) is this factor times the 90th percentile of the measured write
 * latency. The result is clamped between `paceMsMin` and `paceMsMax`.
 */
const paceRounds = 4;
/** Above one heartbeat interval, because a node may act only when its timer fires. */
export const paceMsMin = 60;
/** Keeps one slow measurement from lengthening every wait of the suite. */
const paceMsMax = 400;

/**
 * Probes the node and returns its profile. The node must be running, and the caller must already be dropping
 * the node's RPCs to n5. That makes n5 fall behind and need a snapshot.
 */
export async function learnProfile(harness: Harness, request: ProfileRequest): Promise<NodeProfile> {
  const { features } = harness;
  const { supply } = request;
  const wantsSnapshot = request.wantsSnapshot && features.includes('snapshot');
  const commands = await learnCommands(harness, wantsSnapshot, supply === undefined || wantsSnapshot);
  if (supply === undefined || commands.obstacle !== undefined)
    return { features, commands, paceMs: paceMsMin };
  const { writes, paceMs } = await learnUniqueWrites(harness, supply);
  return { features, commands: { ...commands, writes }, paceMs };
}

/**
 * Elects the node and records the entries that its log starts with. Depending on the flags, also records its
 * entries for `standardWrites`, and a snapshot.
 */
export async function learnCommands(
  harness: Harness,
  wantsSnapshot: boolean,
  wantsWrites = true,
): Promise<Commands> {
  const first = await learnInitialEntries(harness);
  const writes: LearnedWrite[] = [];
  // The harness has sent only one write so far. If the log has more commands, the node appended them by
  // itself.
  const commands = { first, writes, hasOwnEntries: replicatedCommands(harness).length > 1 };
  const learn = async (list: typeof standardWrites): Promise<void> => {
    for (const write of wantsWrites ? list : []) writes.push(await learnWrite(harness, write));
  };
  let snapshot: LearnedSnapshot | undefined;
  try {
    if (harness.features.includes('idempotency')) await learn(sessionWrites);
    if (wantsSnapshot) snapshot = await learnSnapshot(harness, writes);
    await learn(standardWrites);
    return { ...commands, snapshot, keepsEntries: wantsSnapshot && snapshot === undefined };
  } catch (error) {
    // Return the writes recorded so far. A test case can still run if it needs only those writes.
    if (error instanceof Inconclusive) return { ...commands, snapshot, obstacle: error };
    throw error;
  }
}

/** Returns the entries that every new log of this implementation starts with. */
async function learnInitialEntries(harness: Harness): Promise<readonly LogEntry[]> {
  const term = await harness.electNode();
  await harness.commit(firstWrite.key, firstWrite.value);
  await harness.time.until(
    'n1 sends the write to its followers',
    () => replicatedCommands(harness).length > 0,
  );
  const { log } = harness.peers.follower('n2');
  return log.since(1).filter((entry) => entry.term < term);
}

/** Commits one write and returns its entry. */
async function learnWrite(harness: Harness, write: Omit<LearnedWrite, 'entry'>): Promise<LearnedWrite> {
  const next = harness.peers.follower('n2').log.last.index + 1;
  await harness.commit(write.key, write.value, write.request);
  // Wait for the entry, because a faulty node may acknowledge a write before replicating it. Without the
  // wait, the late entry would be attributed to the next write.
  const isReplicated = (): boolean => replicatedCommands(harness, next).length > 0;
  await harness.time.until('n1 sends the write to its followers', isReplicated);
  const added = replicatedCommands(harness, next);
  // The node may also have appended entries by itself, so look for the entry that contains the written value.
  const matching = added.filter(({ command }) => JSON.stringify(command).includes(write.value));
  const [entry, ...others] = added.length > 1 && matching.length === 1 ? matching : added;
  if (entry !== undefined && others.length === 0) return { ...write, entry };
  throw new Inconclusive('one write creates one entry in the log of n1', `it created ${others.length + 1}`);
}

/** Returns the entries with a command that n2 has received, starting at `index`. */
function replicatedCommands({ peers }: Harness, index = 1): readonly LogEntry[] {
  const { log } = peers.follower('n2');
  // A leader may send its snapshot to a follower that is up to date. Its earlier requests still have the entries.
  const compacted: LogEntry[] = [];
  for (let at = index; at <= log.base.index; at += 1) {
    const appends = peers.rpcsSince(0).filter(isAppend);
    compacted.push(...appends.flatMap((call) => call.entries[at - call.prevLogIndex - 1] ?? []).slice(-1));
  }
  return [...compacted, ...log.since(index)].filter(
    ({ command }) => command !== null && command !== undefined,
  );
}

/**
 * Records a snapshot. It makes the node compact its log, then reconnects the lagging fake follower n5.
 * Returns undefined if the node never sends n5 a snapshot.
 */
async function learnSnapshot(
  harness: Harness,
  earlierWrites: readonly LearnedWrite[],
): Promise<LearnedSnapshot | undefined> {
  const { peers, time } = harness;
  const writes: Pick<LearnedWrite, 'key' | 'value'>[] = [firstWrite, ...earlierWrites];
  const { log } = peers.follower('n2');
  const withoutN5 = peers.deliveryFilter;
  const lagging = peers.follower('n5');
  for (let attempt = 0; attempt < snapshotAttemptsMax; attempt += 1) {
    peers.deliveryFilter = withoutN5;
    for (let count = 0; count < snapshotsWritten * harness.settings.snapshotEntries; count += 1) {
      const write = { key: 'x', value: count % 2 === 0 ? 'one' : 'two' };
      await harness.commit(write.key, write.value);
      writes.push(write);
    }
    await harness.client.operate('POST', '/snapshot');
    await time.wait(attempt * compactionMs);
    peers.deliveryFilter = allDelivered;
    const isCaughtUp = (): boolean =>
      Math.min(lagging.log.last.index, log.last.index) >= peers.latestLog.last.index;
    await time.until('n5 has the whole log', isCaughtUp);
    const { installed } = lagging;
    if (installed === undefined) continue;
    // Each write created one entry. So if N entries follow the snapshot, the snapshot covers all but the last
    // N writes.
    const uncovered = replicatedCommands(harness, installed.lastIncludedIndex + 1).length;
    const covered = writes.slice(0, writes.length - uncovered);
    return { call: installed, holds: new Map(covered.map(({ key, value }) => [key, value])) };
  }
  return undefined;
}

/**
 * Sends writes with unique values, and records the node's log entry for each. The writes alternate between
 * the keys x and y, except that the last `finalWrites` go to z. No scenario step reads z. Fake leaders must
 * use each entry at most once and in this order, because some nodes number their commands.
 */
async function learnUniqueWrites(
  harness: Harness,
  { pairs, requests }: Supply,
): Promise<{ readonly writes: readonly LearnedWrite[]; readonly paceMs: number }> {
  const { peers, time } = harness;
  // Some nodes number their commands. Send filler writes first, so that the recorded entries get high
  // numbers. Otherwise a freshly started node could give a client request the number of a recorded entry, and
  // confuse the two when a fake leader sends that entry.
  for (let count = 0; count < requests; count += fillerBatch)
    await Promise.all(Array.from({ length: fillerBatch }, () => harness.commit('z', 'skipped')));
  await time.until('n1 sends its whole log to its followers', () =>
    peers.has('n2', peers.latestLog.last.index),
  );
  const writes: LearnedWrite[] = [];
  const latenciesMs: number[] = [];
  for (let index = 0; index < 2 * pairs + finalWrites; index += 1) {
    const key = index >= 2 * pairs ? 'z' : index % 2 === 0 ? 'x' : 'y';
    const startMs = time.nowMs;
    writes.push(await learnWrite(harness, { key, value: `${key}-${index + 1}` }));
    latenciesMs.push(time.nowMs - startMs);
  }
  const slowMs = latenciesMs.toSorted((a, b) => a - b)[Math.floor(0.9 * latenciesMs.length)] ?? 0;
  return { writes, paceMs: Math.min(paceMsMax, Math.max(paceMsMin, paceRounds * slowMs)) };
}
