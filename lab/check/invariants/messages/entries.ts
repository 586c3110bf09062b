/** The log entries that leaders sent. An index and a term identify an entry and all entries before it (Raft §5.3). */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Call, LogEntry } from '../../../formats/history/rpc.ts';
import { parseJson } from '../../../support/parse-json.ts';
import type { Position } from '../term-log.ts';

export interface SentEntry extends Position {
  readonly entry: LogEntry;
  readonly previous: Position;
  /** The node that first sent the entry. */
  readonly sender: NodeId;
  /** Whether `sender` created the entry, as the leader of its term. */
  readonly isSendersOwn: boolean;
  /** The request that first carried the entry. */
  readonly request: Call;
  /** When the entry was first sent. */
  readonly timeNs: number;
  /** The terms of the leaders that sent the entry. */
  readonly leaderTerms: Set<number>;
}

export class Entries {
  /** All entries, in the order in which they were first sent. */
  readonly #all: SentEntry[] = [];
  /** The entries by log index. Faulty nodes may send different contents for the same index and term. */
  readonly #versions = new Map<number, SentEntry[]>();
  readonly #byWord = new Map<string, SentEntry[]>();
  readonly #byVoters = new Map<string, SentEntry[]>();
  #indexed = 0;

  /** Returns the entries of the request that no node has sent before. */
  add(sender: NodeId, request: Call, timeNs: number): readonly SentEntry[] {
    if (request.type !== 'AppendEntries') return [];
    const known = this.#all.length;
    let previous: Position = { index: request.prevLogIndex, term: request.prevLogTerm };
    for (const entry of request.entries) {
      const position = { index: previous.index + 1, term: entry.term };
      const versions = this.#versions.get(position.index) ?? [];
      const existing = versions.find(
        (version) => version.term === entry.term && hasSameContent(version.entry, entry),
      );
      if (existing === undefined) {
        const isSendersOwn = entry.term === request.term;
        const sent = {
          index: position.index,
          term: position.term,
          entry,
          previous,
          sender,
          isSendersOwn,
          request,
          timeNs,
          leaderTerms: new Set([request.term]),
        };
        this.#versions.set(position.index, [...versions, sent]);
        this.#all.push(sent);
      } else existing.leaderTerms.add(request.term);
      previous = position;
    }
    return this.#all.slice(known);
  }

  /** Returns the first entry that was sent with this log index and term. */
  at(position: Position): SentEntry | undefined {
    return this.#versions.get(position.index)?.find(({ term }) => term === position.term);
  }

  /** Returns the log from `afterIndex + 1` to `last`, or undefined if one of these entries was never sent. */
  logUpTo(last: Position, afterIndex: number): readonly SentEntry[] | undefined {
    const log: SentEntry[] = [];
    for (let position = last; position.index > afterIndex;) {
      const entry = this.at(position);
      if (entry === undefined) return undefined;
      log.push(entry);
      position = entry.previous;
    }
    return log.toReversed();
  }

  /** Returns the entries whose command contains `value` as a word. */
  withValue(value: string): readonly SentEntry[] {
    this.#indexContents();
    return merged(this.#byWord.get(value) ?? []);
  }

  /** Returns the configuration entries with these voters, except joint ones. */
  withVoters(voters: readonly NodeId[]): readonly SentEntry[] {
    this.#indexContents();
    return merged(this.#byVoters.get(votersKey(voters)) ?? []);
  }

  /** Indexes the entries that are new since the previous search. */
  #indexContents(): void {
    for (const sent of this.#all.slice(this.#indexed)) {
      const { configuration } = sent.entry;
      if (configuration === undefined)
        for (const word of wordsIn(sent.entry)) append(this.#byWord, word, sent);
      else if ((configuration.joint ?? null) === null)
        append(this.#byVoters, votersKey(configuration.voters), sent);
    }
    this.#indexed = this.#all.length;
  }
}

function append(groups: Map<string, SentEntry[]>, key: string, sent: SentEntry): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [sent]);
  else group.push(sent);
}

/** Merges the entries with the same log index and term. */
function merged(entries: readonly SentEntry[]): readonly SentEntry[] {
  if (entries.length < 2) return entries;
  return [...Map.groupBy(entries, keyOf).values()].map((versions) =>
    versions.reduce((first, sent) => ({ ...first, leaderTerms: first.leaderTerms.union(sent.leaderTerms) })),
  );
}

export const votersKey = (voters: readonly NodeId[]): string => voters.toSorted().join(', ');

const keyOf = ({ index, term }: Position): string => `${index}/${term}`;

/**
 * @param isCompact whether the commands are JSON text, as in `messages.jsonl`. Truncated text proves nothing,
 * because the order of its fields may differ.
 */
export function mayHaveSameCommand(a: LogEntry, b: LogEntry, isCompact: boolean): boolean {
  if (!isCompact) return isSameJson(a.command, b.command);
  const [one, other] = [a, b].map(({ command }) => (typeof command === 'string' ? parseJson(command) : null));
  return one === undefined || other === undefined || isSameJson(one, other);
}

function hasSameContent(a: LogEntry, b: LogEntry): boolean {
  return isSameJson(a.command, b.command) && isSameJson(a.configuration, b.configuration);
}

/**
 * Compares JSON values without serializing them, because every entry that a leader sends again is compared
 * with its first copy. A node may serialize the fields of a command in any order.
 */
export function isSameJson(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null)
    return (a ?? null) === (b ?? null);
  if (a === b) return true;
  const fields = definedFields(a);
  const others = new Map(definedFields(b));
  return (
    Array.isArray(a) === Array.isArray(b) &&
    fields.length === others.size &&
    fields.every(([name, value]) => others.has(name) && isSameJson(value, others.get(name)))
  );
}

function definedFields(value: object): readonly (readonly [string, unknown])[] {
  return Object.entries(value).filter(([, field]) => field !== undefined);
}

function wordsIn({ command }: LogEntry): readonly string[] {
  const text = typeof command === 'string' ? command : JSON.stringify(command ?? null);
  const words = text.split(/[^\w-]+/);
  // Long commands are truncated when messages are captured. So if a command is not valid JSON, drop its last
  // word, which may be incomplete.
  return parseJson(text) === undefined ? words.slice(0, -1) : words;
}
