/** Lets a node lead, and learns the commands and the snapshots of its kind from its messages. */
import type { LogEntry } from '../../formats/history/rpc.ts';
import { taughtWrites, type Commands, type LearnedWrite } from './commands.ts';
import { allAnswered } from './delivery.ts';
import { NotSetUp } from './outcome.ts';
import type { Scene } from './harness.ts';

/** Write several times as many entries as one snapshot takes, since a node may keep some behind it. */
const snapshotsWritten = 3;
/** A node that has not yet cut its log off sends entries in place of the snapshot. Give it more time each time. */
const fallsBehindMax = 3;
const cutsOffMs = 500;
const firstWrite = { key: 'y', value: 'first' };

/** Lets the node lead, and returns the entries that every log of its kind begins with. */
export async function learnFirst(scene: Scene): Promise<readonly LogEntry[]> {
  const term = await scene.letLead();
  await scene.commit(firstWrite.key, firstWrite.value);
  await scene.time.until('n1 sends the write to its followers', () => writtenFrom(scene).length > 0);
  const { log } = scene.peers.follower('n2');
  return log.since(1).filter((entry) => entry.term < term);
}

/** Whether the node wrote more than the first write of a client. */
export function hasPrepared(scene: Scene): boolean {
  return writtenFrom(scene).length > 1;
}

/**
 * The leading node commits a write, and sends its entry. A hasty node answers before it has sent the entry, and
 * would send it together with the next one.
 */
export async function learnWrite(scene: Scene, write: Omit<LearnedWrite, 'entry'>): Promise<LearnedWrite> {
  const before = writtenFrom(scene).length;
  await scene.commit(write.key, write.value, write.request);
  await scene.time.until('n1 sends the write to its followers', () => writtenFrom(scene).length > before);
  const all = writtenFrom(scene).slice(before);
  // A service may write entries of its own meanwhile.
  const holding = all.filter(({ command }) => JSON.stringify(command).includes(write.value));
  const [entry, ...others] = all.length > 1 && holding.length === 1 ? holding : all;
  if (entry !== undefined && others.length === 0) return { ...write, entry };
  throw new NotSetUp('a write makes one entry in the log of n1', `it made ${others.length + 1}`);
}

function writtenFrom(scene: Scene, index = 1): readonly LogEntry[] {
  const entries = scene.peers.follower('n2').log.since(index);
  return entries.filter(({ command }) => command !== null && command !== undefined);
}

/** @param wantsSnapshot whether to wait for a snapshot as well */
export async function learnCommands(scene: Scene, wantsSnapshot: boolean): Promise<Commands> {
  const first = await learnFirst(scene);
  const learnedWrites: LearnedWrite[] = [];
  const commands = { first, writes: learnedWrites, hasOwnEntries: hasPrepared(scene) };
  try {
    for (const write of taughtWrites) {
      if (write.request !== undefined && !scene.features.includes('idempotency')) continue;
      learnedWrites.push(await learnWrite(scene, write));
    }
  } catch (error) {
    // The node can be asked whatever needs no other writes.
    if (error instanceof NotSetUp) return { ...commands, obstacle: error };
    throw error;
  }
  if (!wantsSnapshot) return commands;
  const writes: Pick<LearnedWrite, 'key' | 'value'>[] = [firstWrite, ...learnedWrites];
  const { log } = scene.peers.follower('n2');
  const { fate } = scene.peers;
  const slow = scene.peers.follower('n5');
  for (let time = 0; time < fallsBehindMax; time += 1) {
    scene.peers.fate = fate;
    for (let more = 0; more < snapshotsWritten * scene.settings.snapshotEntries; more += 1) {
      const write = { key: 'x', value: more % 2 === 0 ? 'one' : 'two' };
      await scene.commit(write.key, write.value);
      writes.push(write);
    }
    await scene.client.operate('POST', '/snapshot');
    await scene.time.wait(time * cutsOffMs);
    scene.peers.fate = allAnswered;
    const hasAll = (): boolean =>
      Math.min(slow.log.last.index, log.last.index) >= scene.peers.latestLog.last.index;
    await scene.time.until('n5 has the whole log', hasAll);
    const { installed } = slow;
    if (installed === undefined) continue;
    // Each write made one entry, though a hasty node sends it after its answer.
    const held = writes.slice(0, writes.length - writtenFrom(scene, installed.lastIncludedIndex + 1).length);
    const state = new Map(held.map(({ key, value }) => [key, value]));
    return { ...commands, snapshot: { call: installed, holds: state } };
  }
  return commands;
}
