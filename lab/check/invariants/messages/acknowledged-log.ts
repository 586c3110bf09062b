/**
 * Tracks the entries that a node must have in its log, according to the captured messages. These are the
 * entries that the node acknowledged as a follower or replicated as the leader. Only a later leader may
 * overwrite them. The node's votes and vote requests are checked against the last of these entries.
 */
import type { AppendEntries, Call } from '../../../formats/history/rpc.ts';
import { isUpToDate, type Position } from '../term-log.ts';
import { positionsIn } from './rpc-facts.ts';

/** An entry that the node is known to have stored. */
export interface StoredEntry extends Position {
  /** The term of the leader that replicated the entry. */
  readonly leaderTerm: number;
  /** Whether the node itself was that leader. */
  readonly wasLeader: boolean;
  /** The node's incarnation when it stored the entry. Each restart begins a new incarnation. */
  readonly incarnation: number;
}

export class AcknowledgedLog {
  /** The term of the latest leader that sent a request to the node. */
  #leaderTerm = 0;
  #last: StoredEntry | undefined;
  /** The known terms of the entries, by index. */
  readonly #terms = new Map<number, number>();

  get last(): StoredEntry | undefined {
    return this.#last;
  }

  /**
   * Records a request to the node. Forgets the node's last entry if the request comes from a new leader and
   * could overwrite that entry.
   */
  receives(request: Call): void {
    const { type, term } = request;
    if ((type !== 'AppendEntries' && type !== 'InstallSnapshot') || term < this.#leaderTerm) return;
    this.#leaderTerm = term;
    if (this.#last === undefined || this.#last.leaderTerm === term) return;
    if (type === 'InstallSnapshot' || this.#mayConflict(request, this.#last.index)) this.#last = undefined;
  }

  /** Records that the node acknowledged a request up to `matchIndex`. */
  acknowledges(request: AppendEntries, matchIndex: number, incarnation: number): void {
    // Some followers report success for any request without entries, and their leaders conclude nothing from it.
    if (request.entries.length === 0) return;
    const lastIndex = request.prevLogIndex + request.entries.length;
    // Ignore a response that covers only some of the entries. Also ignore it if a later leader has already
    // contacted the node, because that leader may have overwritten the entries.
    if (request.term >= this.#leaderTerm && matchIndex >= lastIndex)
      this.#store(request, lastIndex, incarnation, false);
  }

  /** Records that this node, as leader, replicated its entries up to `matchIndex` to a follower. */
  replicates(request: AppendEntries, matchIndex: number, incarnation: number): void {
    if (request.term >= this.#leaderTerm) this.#store(request, matchIndex, incarnation, true);
  }

  #store(request: AppendEntries, lastIndex: number, incarnation: number, wasLeader: boolean): void {
    const positions = positionsIn(request);
    for (const { index, term } of positions) this.#terms.set(index, term);
    const entry = positions.find(({ index }) => index === lastIndex);
    if (entry !== undefined && (this.#last === undefined || !isUpToDate(this.#last, entry)))
      this.#last = { ...entry, leaderTerm: request.term, incarnation, wasLeader };
  }

  /** Returns whether the leader's log may differ from the node's at or before `lastIndex`. */
  #mayConflict(request: AppendEntries, lastIndex: number): boolean {
    return positionsIn(request).some(
      ({ index, term }) => index <= lastIndex && this.#terms.get(index) !== term,
    );
  }
}
