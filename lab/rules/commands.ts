/**
 * The commands of the node that is asked. They are its own business, so the lab lets a node of its kind lead
 * once, writes through its HTTP side, and repeats the entries that it then heard.
 */
import type { InstallSnapshot, LogEntry } from '../history/rpc.ts';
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

/** An entry without its numbers. Many nodes number their commands, so that equal writes make different entries. */
const contentOf = (entry: LogEntry): string =>
  JSON.stringify(entry, (_, value: unknown) => (typeof value === 'number' ? 0 : value));

export class Commands {
  /** Entries that every new log of this kind of node begins with. */
  readonly first: readonly LogEntry[];
  readonly snapshot: LearnedSnapshot | undefined;
  /** The service has entries of its own in each log, and serves clients only when a leader has committed them. */
  readonly hasOwnEntries: boolean;
  /** Why the lab knows no further writes. */
  readonly unlearned: NotSetUp | undefined;
  readonly #writes: readonly LearnedWrite[];
  /** By what their entries have in common. */
  readonly #byContent: ReadonlyMap<string, readonly LearnedWrite[]>;

  constructor(
    first: readonly LogEntry[],
    writes: readonly LearnedWrite[],
    {
      snapshot,
      hasOwnEntries = false,
      unlearned,
    }: Partial<Pick<Commands, 'snapshot' | 'hasOwnEntries' | 'unlearned'>> = {},
  ) {
    this.first = first;
    this.snapshot = snapshot;
    this.hasOwnEntries = hasOwnEntries;
    this.unlearned = unlearned;
    this.#writes = writes;
    this.#byContent = Map.groupBy(writes, ({ entry }) => contentOf(entry));
  }

  /** The same, if a log begins with other entries. */
  after(first: readonly LogEntry[]): Commands {
    return new Commands(first, this.#writes, this);
  }

  withoutSnapshot(): Commands {
    const { first, hasOwnEntries, unlearned } = this;
    return new Commands(first, this.#writes, { hasOwnEntries, unlearned });
  }

  /** The write that an entry makes; undefined if no such entry was learned, or several different ones look like it. */
  writeIn(entry: LogEntry): LearnedWrite | undefined {
    const [found, ...others] = this.#byContent.get(contentOf(entry)) ?? [];
    return others.length === 0 ? found : undefined;
  }

  /** An entry of `term` that writes `value` into `key`. */
  write(term: number, key: string, value: string, request?: string): LogEntry {
    const found = this.#writes.find(
      (write) => write.key === key && write.value === value && write.request === request,
    );
    if (found === undefined)
      throw new NotSetUp(
        `the lab knows the command of n1 that writes ${key} = ${value.slice(0, valueShown)}`,
        this.unlearned?.why ?? 'it never learned it',
      );
    return { ...found.entry, term };
  }
}

const valueShown = 20;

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
