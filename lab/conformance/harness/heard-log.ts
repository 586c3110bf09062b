/** The entries that were on the wire of a scene. Index and term name an entry and all before it (Raft §5.3). */
import type { Call, LogEntry } from '../../formats/history/rpc.ts';
import type { Position } from '../../check/invariants/term-log.ts';

interface HeardEntry {
  readonly entry: LogEntry;
  readonly before: Position;
  /** Whether the node made the entry, as its leader. */
  readonly isOwn: boolean;
}

export class HeardLog {
  readonly #entries = new Map<string, HeardEntry>();

  /** @returns the place of an entry that had another command before: index and term name one entry */
  hear(call: Call, isOwn: boolean): Position | undefined {
    let changed: Position | undefined;
    if (call.type !== 'AppendEntries') return changed;
    let before: Position = { index: call.prevLogIndex, term: call.prevLogTerm };
    for (const entry of call.entries) {
      const place = { index: before.index + 1, term: entry.term };
      const name = nameOf(place);
      const earlierEntry = this.#entries.get(name);
      if (earlierEntry === undefined)
        this.#entries.set(name, { entry, before, isOwn: isOwn && entry.term === call.term });
      else if (commandOf(earlierEntry.entry) !== commandOf(entry)) changed ??= place;
      before = place;
    }
    return changed;
  }

  /** The log from behind `first` entries up to `last`; undefined if a part of it was never on the wire. */
  upTo(last: Position, first: number): readonly HeardEntry[] | undefined {
    const log: HeardEntry[] = [];
    for (let place = last; place.index > first;) {
      const found = this.#entries.get(nameOf(place));
      if (found === undefined) return undefined;
      log.push(found);
      place = found.before;
    }
    return log.toReversed();
  }
}

const nameOf = ({ index, term }: Position): string => `${index} of ${term}`;

/** A node may write the fields of a command in another order than the one that it read. */
const commandOf = ({ command = null }: LogEntry): string =>
  JSON.stringify(command, (_, part: unknown) =>
    part instanceof Object && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).toSorted())
      : part,
  );
