/**
 * The commands of the node that is asked. They are its own business, so the lab lets a node of its kind lead
 * once, writes through its HTTP side, and repeats the entries that it then heard.
 */
import type { InstallSnapshot, LogEntry } from '../../formats/history/rpc.ts';
import { NotSetUp } from './outcome.ts';

export interface LearnedWrite {
  readonly key: string;
  readonly value: string;
  /** The client and the number of its request, if the write carried them (`Idempotency-Key`). */
  readonly request?: string;
  /** The entry as it was heard. */
  readonly entry: LogEntry;
}

/** A snapshot as the node sends it, and the values of the registers in it. */
export interface LearnedSnapshot {
  readonly call: Pick<InstallSnapshot, 'lastIncludedIndex' | 'lastIncludedTerm' | 'data' | 'configuration'>;
  readonly holds: ReadonlyMap<string, string>;
}

export interface Commands {
  /** Entries that every new log of this kind of node begins with. */
  readonly first: readonly LogEntry[];
  readonly writes: readonly LearnedWrite[];
  /** The service has entries of its own in each log, and serves clients only when a leader has committed them. */
  readonly hasOwnEntries: boolean;
  readonly snapshot?: LearnedSnapshot | undefined;
  /** Why the lab knows no further writes. */
  readonly obstacle?: NotSetUp;
}

export const noCommands: Commands = { first: [], writes: [], hasOwnEntries: false };

const valueShown = 20;

/** An entry of `term` that makes a write. Throws `NotSetUp` if the lab has not learned it. */
export function entryFor(
  { writes, obstacle }: Commands,
  term: number,
  { key, value, request }: Omit<LearnedWrite, 'entry'>,
): LogEntry {
  const found = writes.find(
    (write) => write.key === key && write.value === value && write.request === request,
  );
  if (found !== undefined) return { ...found.entry, term };
  throw new NotSetUp(
    `the lab knows the command of n1 that writes ${key} = ${value.slice(0, valueShown)}`,
    obstacle?.why ?? 'it never learned it',
  );
}

/** A value as long as the contract allows it, nearly. */
export const largeValue = 'x'.repeat(60_000);

/** Every question finds its writes here. */
export const taughtWrites: readonly Omit<LearnedWrite, 'entry'>[] = [
  { key: 'x', value: 'once', request: 'c1/1' },
  { key: 'y', value: 'other', request: 'c2/1' },
  ...['x', 'y'].flatMap((key) => ['one', 'two', 'three', 'four'].map((value) => ({ key, value }))),
  // The last, since a node may serve nothing after it.
  { key: 'x', value: largeValue },
];
