/** Lets a node lead, and learns the commands and the snapshots of its kind from its messages. */
import type { LogEntry } from '../../formats/history/rpc.ts';
import { taughtWrites, type Commands, type LearnedWrite } from './commands.ts';
import { allDelivered } from './delivery.ts';
import { NotSetUp } from './outcome.ts';
import type { Harness } from './harness.ts';

/** Write several times as many entries as one snapshot takes, since a node may keep some behind it. */
const snapshotsWritten = 3;
/** A node that has not yet cut its log off sends entries in place of the snapshot. Give it more time each time. */
const fallsBehindMax = 3;
const cutsOffMs = 500;
const firstWrite = { key: 'y', value: 'first' };

/** Lets the node lead, and returns the entries that every log of its kind begins with. */
export async function learnFirst(harness: Harness): Promise<readonly LogEntry[]> {
  const term = await harness.letLead();
  await harness.commit(firstWrite.key, firstWrite.value);
  await harness.time.until('n1 sends the write to its followers', () => writtenFrom(harness).length > 0);
  const { log } = harness.peers.follower('n2');
  return log.since(1).filter((entry) => entry.term < term);
}

/** Whether the node wrote more than the first write of a client. */
export function hasPrepared(harness: Harness): boolean {
  return writtenFrom(harness).length > 1;
}

/**
 * The leading node commits a write, and sends its entry. A hasty node answers before it has sent the entry, and
 * would send it together with the next one.
 */
export async function learnWrite(
  harness: Harness,
  write: Omit<LearnedWrite, 'entry'>,
): Promise<LearnedWrite> {
  const before = writtenFrom(harness).length;
  await harness.commit(write.key, write.value, write.request);
  await harness.time.until('n1 sends the write to its followers', () => writtenFrom(harness).length > before);
  const all = writtenFrom(harness).slice(before);
  // A service may write entries of its own meanwhile.
  const holding = all.filter(({ command }) => JSON.stringify(command).includes(write.value));
  const [entry, ...others] = all.length > 1 && holding.length === 1 ? holding : all;
  if (entry !== undefined && others.length === 0) return { ...write, entry };
  throw new NotSetUp('a write makes one entry in the log of n1', `it made ${others.length + 1}`);
}

function writtenFrom(harness: Harness, index = 1): readonly LogEntry[] {
  const entries = harness.peers.follower('n2').log.since(index);
  return entries.filter(({ command }) => command !== null && command !== undefined);
}

/** @param wantsSnapshot whether to wait for a snapshot as well */
export async function learnCommands(harness: Harness, wantsSnapshot: boolean): Promise<Commands> {
  const first = await learnFirst(harness);
  const learnedWrites: LearnedWrite[] = [];
  const commands = { first, writes: learnedWrites, hasOwnEntries: hasPrepared(harness) };
  try {
    for (const write of taughtWrites) {
      if (write.request !== undefined && !harness.features.includes('idempotency')) continue;
      learnedWrites.push(await learnWrite(harness, write));
    }
  } catch (error) {
    // The node can be asked whatever needs no other writes.
    if (error instanceof NotSetUp) return { ...commands, obstacle: error };
    throw error;
  }
  if (!wantsSnapshot) return commands;
  const writes: Pick<LearnedWrite, 'key' | 'value'>[] = [firstWrite, ...learnedWrites];
  const { log } = harness.peers.follower('n2');
  const { fate } = harness.peers;
  const slow = harness.peers.follower('n5');
  for (let time = 0; time < fallsBehindMax; time += 1) {
    harness.peers.fate = fate;
    for (let more = 0; more < snapshotsWritten * harness.settings.snapshotEntries; more += 1) {
      const write = { key: 'x', value: more % 2 === 0 ? 'one' : 'two' };
      await harness.commit(write.key, write.value);
      writes.push(write);
    }
    await harness.client.operate('POST', '/snapshot');
    await harness.time.wait(time * cutsOffMs);
    harness.peers.fate = allDelivered;
    const hasAll = (): boolean =>
      Math.min(slow.log.last.index, log.last.index) >= harness.peers.latestLog.last.index;
    await harness.time.until('n5 has the whole log', hasAll);
    const { installed } = slow;
    if (installed === undefined) continue;
    // Each write made one entry, though a hasty node sends it after its answer.
    const held = writes.slice(
      0,
      writes.length - writtenFrom(harness, installed.lastIncludedIndex + 1).length,
    );
    const state = new Map(held.map(({ key, value }) => [key, value]));
    return { ...commands, snapshot: { call: installed, holds: state } };
  }
  return commands;
}
