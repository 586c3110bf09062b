/**
 * Tracks the entries that a node can have in its log: those that reached it, and those that it sent as the
 * leader. It is the upper bound to the lower bound of `acknowledged-log.ts`. Nothing is ever removed, so the
 * bound holds in whichever order the node handles its requests, and whatever a crash leaves on its disk.
 */
import type { Call } from '../../../formats/history/rpc.ts';
import type { Position } from '../term-log.ts';
import { assertAtMost } from './assert.ts';
import { entriesShownBy } from './rpc-facts.ts';

export class ReceivedLog {
  /** The terms of the entries at each index. */
  readonly #terms = new Map<number, number[]>();
  /** The request that brought the latest of those entries. */
  readonly #requests = new Map<number, Call>();
  #snapshotIndex = 0;
  #lastIndex = 0;

  /** The index before the first gap. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** The last index that a snapshot covers. */
  get snapshotIndex(): number {
    return this.#snapshotIndex;
  }

  termsAt(index: number): readonly number[] {
    return this.#terms.get(index) ?? [];
  }

  requestWith(index: number): Call | undefined {
    return this.#requests.get(index);
  }

  /** Returns whether the request has an entry that no earlier request had. */
  add(request: Call): boolean {
    let isNew = false;
    if (request.type === 'InstallSnapshot')
      this.#snapshotIndex = Math.max(this.#snapshotIndex, request.lastIncludedIndex);
    for (const entry of entriesShownBy(request)) isNew = this.#put(entry, request) || isNew;
    this.extendTo(this.#snapshotIndex);
    return isNew;
  }

  /** Records that the log can have entries at all indexes up to this one. */
  extendTo(index: number): void {
    this.#lastIndex = Math.max(this.#lastIndex, index);
    while (this.#lastIndex < Number.MAX_SAFE_INTEGER && this.#terms.has(this.#lastIndex + 1))
      this.#lastIndex += 1;
  }

  assertConsistent(): void {
    assertAtMost(this.#snapshotIndex, this.#lastIndex, 'a log includes its snapshot');
  }

  #put({ index, term }: Position, request: Call): boolean {
    const terms = this.termsAt(index);
    if (terms.includes(term)) return false;
    this.#terms.set(index, [...terms, term]);
    this.#requests.set(index, request);
    return true;
  }
}
