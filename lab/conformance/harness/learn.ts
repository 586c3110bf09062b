/**
 * Probes a node before it is tested. The encoding of commands and snapshots is up to the implementation, so
 * the harness elects the node, sends it writes, and records the entries and the snapshot that it replicates.
 */
import type { LogEntry } from '../../formats/history/rpc.ts';
import { standardWrites, type Commands, type LearnedSnapshot, type LearnedWrite } from './commands.ts';
import { allDelivered } from './delivery.ts';
import type { Harness } from './harness.ts';
import { Inconclusive } from './outcome.ts';
import type { NodeProfile, ProfileRequest, Supply } from './profile.ts';

/**
 * The snapshot is provoked by this many times `snapshotEntries` writes, since a node may retain a log suffix.
 */
const snapshotsWritten = 3;
/**
 * A node that has not compacted its log yet sends entries instead of a snapshot, so the harness tries again.
 */
const snapshotAttemptsMax = 3;
/** Each further attempt waits this much longer for the compaction. */
const compactionMs = 500;
const firstWrite = { key: 'y', value: 'first' };

/** The final liveness check writes to z. Its leader may have to be elected twice, so it needs two entries. */
const finalWrites = 2;
/** The number of concurrent writes with which the node's command counter is advanced. */
const fillerBatch = 10;

/** `paceMs` is `paceRounds` times the 90th percentile of the measured write latency, within these bounds. */
const paceRounds = 4;
export const paceMsMin = 60;
const paceMsMax = 400;

/** Expects a started node whose RPCs to n5 are lost, so that n5 will need a snapshot. */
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

/** Elects the node, and learns its initial entries and, if wanted, `standardWrites` and a snapshot. */
export async function learnCommands(
  harness: Harness,
  wantsSnapshot: boolean,
  wantsWrites = true,
): Promise<Commands> {
  const first = await learnInitialEntries(harness);
  const writes: LearnedWrite[] = [];
  // Only one client write has been made so far, so any other command is the service's own.
  const commands = { first, writes, hasOwnEntries: replicatedCommands(harness).length > 1 };
  try {
    for (const write of wantsWrites ? standardWrites : []) {
      if (write.request !== undefined && !harness.features.includes('idempotency')) continue;
      writes.push(await learnWrite(harness, write));
    }
  } catch (error) {
    // Test cases that need only the writes learned so far can still run.
    if (error instanceof Inconclusive) return { ...commands, obstacle: error };
    throw error;
  }
  return wantsSnapshot ? { ...commands, snapshot: await learnSnapshot(harness, writes) } : commands;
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
  const before = replicatedCommands(harness).length;
  await harness.commit(write.key, write.value, write.request);
  // A node that acknowledges too early would otherwise send this entry together with the next one.
  const isReplicated = (): boolean => replicatedCommands(harness).length > before;
  await harness.time.until('n1 sends the write to its followers', isReplicated);
  const added = replicatedCommands(harness).slice(before);
  // A service may have appended its own entries in the meantime.
  const matching = added.filter(({ command }) => JSON.stringify(command).includes(write.value));
  const [entry, ...others] = added.length > 1 && matching.length === 1 ? matching : added;
  if (entry !== undefined && others.length === 0) return { ...write, entry };
  throw new Inconclusive('one write creates one entry in the log of n1', `it created ${others.length + 1}`);
}

/** Returns the entries with a command that n2 has received, starting at `index`. */
function replicatedCommands(harness: Harness, index = 1): readonly LogEntry[] {
  const entries = harness.peers.follower('n2').log.since(index);
  return entries.filter(({ command }) => command !== null && command !== undefined);
}

/** Makes the node compact its log, then reconnects n5. Returns undefined if n5 is never sent a snapshot. */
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
    // Each write created one entry, so the snapshot covers all writes except those in the entries after it.
    const uncovered = replicatedCommands(harness, installed.lastIncludedIndex + 1).length;
    const covered = writes.slice(0, writes.length - uncovered);
    return { call: installed, holds: new Map(covered.map(({ key, value }) => [key, value])) };
  }
  return undefined;
}

/**
 * Learns writes that alternate between x and y, followed by writes to z, which no step reads. A node may
 * number its commands, so fake leaders must use each entry at most once, and in this order.
 */
async function learnUniqueWrites(
  harness: Harness,
  { pairs, requests }: Supply,
): Promise<{ readonly writes: readonly LearnedWrite[]; readonly paceMs: number }> {
  const { peers, time } = harness;
  // Use up the low command numbers. Otherwise the node could confuse a fake leader's entry with its own
  // request.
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
