/**
 * Log entries and snapshots in the node's own encoding, which the harness does not know. Before the tests,
 * the harness records entries and a snapshot that the node produces (`learn.ts`). Fake leaders then send
 * these recordings.
 */
import type { InstallSnapshot, LogEntry } from '../../formats/history/rpc.ts';
import { BlockedByProbe, Inconclusive } from './outcome.ts';

export interface LearnedWrite {
  readonly key: string;
  readonly value: string;
  /** The `Idempotency-Key` of the write, if it had one. */
  readonly request?: string;
  /** The entry that the node replicated for this write. */
  readonly entry: LogEntry;
}

/** A snapshot as the node sends it, and the register values that it contains. */
export interface LearnedSnapshot {
  readonly call: Pick<InstallSnapshot, 'lastIncludedIndex' | 'lastIncludedTerm' | 'data' | 'configuration'>;
  readonly holds: ReadonlyMap<string, string>;
}

export interface Commands {
  /** The entries that every new log of this implementation starts with. */
  readonly first: readonly LogEntry[];
  readonly writes: readonly LearnedWrite[];
  /**
   * True if the node appends commands at startup, without any client request. Such a node serves clients only
   * after those commands are committed.
   */
  readonly hasOwnEntries: boolean;
  readonly snapshot?: LearnedSnapshot | undefined;
  /** What went wrong when the harness tried to record a snapshot. */
  readonly whyNoSnapshot?: string;
  /** Describes the node's crash, if that is what went wrong. */
  readonly snapshotExit?: string | undefined;
  /** True if the node brought a lagging follower up to date with entries, although it could have compacted them. */
  readonly keepsEntries?: boolean;
  /** The error that stopped the probing of the node early. If it is set, `writes` is incomplete. */
  readonly obstacle?: Inconclusive;
}

export const noCommands: Commands = { first: [], writes: [], hasOwnEntries: false };

export const valueShown = 20;

/**
 * Returns the log entry that encodes a write, with its term set to `term`. Throws `Inconclusive` if no entry
 * for that write was recorded when the node was probed.
 */
export function entryFor(
  { writes, obstacle }: Commands,
  term: number,
  { key, value, request }: Omit<LearnedWrite, 'entry'>,
): LogEntry {
  const found = writes.find(
    (write) => write.key === key && write.value === value && write.request === request,
  );
  if (found !== undefined) return { ...found.entry, term };
  const precondition = `the lab has learned the command of n1 that writes ${key} = ${value.slice(0, valueShown)}`;
  throw obstacle === undefined
    ? new Inconclusive(precondition, 'this write was not probed')
    : new BlockedByProbe(precondition, obstacle.message);
}

const contents = new WeakMap<LogEntry, string>();

/**
 * Serializes an entry with all numbers set to 0. Many implementations put a sequence number into each
 * command, which would make two entries for the same write look different.
 */
function contentOf(entry: LogEntry): string {
  const content =
    contents.get(entry) ??
    JSON.stringify(entry, (_, value: unknown) => (typeof value === 'number' ? 0 : value));
  contents.set(entry, content);
  return content;
}

/** Returns the write that an entry encodes, if it looks like exactly one of the recorded entries. */
export function writeIn(entry: LogEntry, { writes }: Commands): LearnedWrite | undefined {
  const [write, ...lookalikes] = writes.filter((known) => contentOf(known.entry) === contentOf(entry));
  return lookalikes.length === 0 ? write : undefined;
}

/** Close to the largest value that the node contract allows. */
export const largeValue = 'x'.repeat(60_000);

/** A write that no test case reads. A fake leader appends it if the node acknowledges only new entries. */
export const fillerWrite = { key: 'w', value: 'filler' };

/** The writes with an idempotency key. They are recorded before the snapshot, which must contain their sessions. */
export const sessionWrites: readonly Omit<LearnedWrite, 'entry'>[] = [
  { key: 'x', value: 'once', request: 'c1/1' },
  { key: 'y', value: 'other', request: 'c2/1' },
];

/**
 * The other writes that handwritten test cases can put into a fake leader's log. They are recorded in this
 * order, after the snapshot. A write that a test case reads back must come later in this list than all writes
 * that were replayed before it (see `ReplayedWrites`).
 */
export const standardWrites: readonly Omit<LearnedWrite, 'entry'>[] = [
  fillerWrite,
  ...['y', 'x'].flatMap((key) => ['one', 'two', 'three', 'four'].map((value) => ({ key, value }))),
  // The large write is last, because a node that cannot handle such a large value may fail all later writes
  // too.
  { key: 'x', value: largeValue },
];
