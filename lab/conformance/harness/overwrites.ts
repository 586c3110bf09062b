/** Finds the messages with which a fake leader overwrites log entries, so that reports can point them out. */
import { entriesShownBy } from '../../check/invariants/messages/rpc-facts.ts';
import type { AppendEntries } from '../../formats/history/rpc.ts';

interface SeenEntry<Message> {
  readonly index: number;
  readonly term: number;
  /** The first message that carried the entry. */
  readonly message: Message;
}

export class Overwrites<Message> {
  /** The latest entry at each index, among those that the node has sent or received. */
  readonly #entries = new Map<number, SeenEntry<Message>>();

  /** Records the entries of a request, and returns the first earlier entry that they conflict with. */
  add(request: AppendEntries, message: Message): SeenEntry<Message> | undefined {
    let conflict: SeenEntry<Message> | undefined;
    for (const { index, term } of entriesShownBy(request)) {
      const old = this.#entries.get(index);
      if (old?.term === term) continue;
      if (old !== undefined) {
        conflict = old;
        for (const later of this.#entries.keys()) if (later > index) this.#entries.delete(later);
      }
      this.#entries.set(index, { index, term, message });
    }
    return conflict;
  }
}
