/** Log matching (Raft §5.3), for the lines of nodes as for the simulator. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Position } from './term-log.ts';

/** An entry in a node's log. */
export interface LoggedEntry {
  readonly node: NodeId;
  readonly entry: Position;
  /** The term of the entry before it, if that is known. */
  readonly follows: number | undefined;
}

/** Every entry that was in any log: an index and a term name one entry, and one entry before it. */
export class KnownEntries<Entry extends LoggedEntry> {
  readonly #byTerm = new Map<number, Map<number, Entry>>();
  readonly #isSameContent: (one: Entry, other: Entry) => boolean;

  constructor(isSameContent: (one: Entry, other: Entry) => boolean) {
    this.#isSameContent = isSameContent;
  }

  /** Returns the entry that has the same index and term, and is another one. */
  take(appended: Entry): Entry | undefined {
    const { entry, follows } = appended;
    const ofTerm = this.#byTerm.get(entry.term) ?? new Map<number, Entry>();
    if (ofTerm.size === 0) this.#byTerm.set(entry.term, ofTerm);
    const earlierEntry = ofTerm.get(entry.index);
    if (earlierEntry === undefined) {
      ofTerm.set(entry.index, appended);
      return undefined;
    }
    const isSamePlace = follows === undefined || (earlierEntry.follows ?? follows) === follows;
    return isSamePlace && this.#isSameContent(earlierEntry, appended) ? undefined : earlierEntry;
  }

  *all(): Iterable<Entry> {
    for (const ofTerm of this.#byTerm.values()) yield* ofTerm.values();
  }
}
