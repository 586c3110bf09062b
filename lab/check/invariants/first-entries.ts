import type { Position } from './term-log.ts';

/** Remembers the first entry seen at each index and term, so that the copies in other logs can be compared with it. */
export class FirstEntries<Seen extends { readonly entry: Position }> {
  readonly #byTerm = new Map<number, Map<number, Seen>>();

  /** Returns the earlier entry with the same index and term. If there is none, stores this one. */
  add(seen: Seen): Seen | undefined {
    const { index, term } = seen.entry;
    const byIndex = this.#byTerm.get(term) ?? new Map<number, Seen>();
    if (byIndex.size === 0) this.#byTerm.set(term, byIndex);
    const first = byIndex.get(index);
    if (first === undefined) byIndex.set(index, seen);
    return first;
  }

  *all(): Iterable<Seen> {
    for (const byIndex of this.#byTerm.values()) yield* byIndex.values();
  }
}
