/**
 * Tracks the entries that a node must have in its log, according to the captured messages. These are the
 * entries that the node acknowledged as a follower or replicated as the leader. Only a later leader may
 * overwrite them. The node's votes and vote requests are checked against the last of these entries.
 */
import type { AppendEntries, Call, InstallSnapshot, RpcResponse } from '../../../formats/history/rpc.ts';
import { isUpToDate, type Position } from '../term-log.ts';
import { assert } from './assert.ts';
import type { RaftMessage } from './citations.ts';
import type { ReceivedLog } from './received-log.ts';
import { positionsIn } from './rpc-facts.ts';

/** An entry that the node is known to have stored. */
export interface StoredEntry extends Position {
  /** The term of the leader that replicated the entry. */
  readonly leaderTerm: number;
  /** Whether the node itself was that leader. */
  readonly wasLeader: boolean;
  /** The node's incarnation when it stored the entry. Each restart begins a new incarnation. */
  readonly incarnation: number;
  /** The acknowledgement of the entry, or the request with which the node announced its commit. */
  readonly shownBy: RaftMessage;
}

export class AcknowledgedLog {
  /** The term of the latest leader that sent a request to the node. */
  #leaderTerm = 0;
  #last: StoredEntry | undefined;
  /** The last entry that must survive a restart. A leader may send entries before it persists them. */
  #persisted: StoredEntry | undefined;
  /** The known terms of the entries, by index. */
  readonly #terms = new Map<number, number>();

  get leaderTerm(): number {
    return this.#leaderTerm;
  }

  get last(): StoredEntry | undefined {
    return this.#last;
  }

  /**
   * Records a request to the node. Forgets the node's last entry if the request comes from a new leader and
   * could overwrite that entry.
   */
  receives(request: Call): void {
    const { type, term } = request;
    if (type !== 'AppendEntries' && type !== 'InstallSnapshot') return;
    this.#leaderTerm = Math.max(this.#leaderTerm, term);
    // Even a leader before `#leaderTerm` counts, because the later leader's requests may not have arrived.
    if (this.#mayOverwrite(request, this.#persisted)) this.#persisted = undefined;
    if (!this.#mayOverwrite(request, this.#last)) return;
    this.#last = this.#persisted;
    this.#terms.clear();
  }

  restarted(): void {
    for (let index = this.#last?.index ?? 0; index > (this.#persisted?.index ?? 0); index -= 1)
      if (!this.#terms.delete(index)) break;
    this.#last = this.#persisted;
  }

  /** Records that the node acknowledged a request up to `matchIndex`. */
  acknowledges(request: AppendEntries, response: RpcResponse, matchIndex: number, incarnation: number): void {
    // Some followers report success for any request without entries, and their leaders conclude nothing from it.
    if (request.entries.length === 0) return;
    const lastIndex = request.prevLogIndex + request.entries.length;
    if (matchIndex < lastIndex) return;
    const entry = this.#store(request, response, lastIndex, incarnation, false);
    if (entry !== undefined) this.persisted(entry);
  }

  /** Records that this node, as leader, replicated its entries up to `matchIndex` to a follower. */
  replicates(request: AppendEntries, response: RpcResponse, matchIndex: number, incarnation: number): void {
    if (request.entries.length > 0 && matchIndex > request.prevLogIndex)
      this.#store(request, response, matchIndex, incarnation, true);
  }

  persisted(entry: StoredEntry): void {
    this.#last = later(this.#last, entry);
    this.#persisted = later(this.#persisted, entry);
  }

  assertConsistent(incarnation: number, received: ReceivedLog): void {
    const last = this.#last;
    if (last?.incarnation !== incarnation)
      assert(last === this.#persisted, 'exactly the persisted entries survive a restart');
    // A leader can commit an entry that it never sent, and sums of unsafe integers are inexact.
    if (last === undefined || last.wasLeader || !Number.isSafeInteger(last.index)) return;
    assert(
      received.termsAt(last.index).includes(last.term),
      'a follower is held only to entries that reached it',
    );
  }

  #store(
    request: AppendEntries,
    response: RpcResponse,
    lastIndex: number,
    incarnation: number,
    wasLeader: boolean,
  ): StoredEntry | undefined {
    // A later leader that has already contacted the node may have overwritten the entries.
    if (request.term < this.#leaderTerm) return undefined;
    const positions = positionsIn(request);
    for (const { index, term } of positions) this.#terms.set(index, term);
    const position = positions[lastIndex - request.prevLogIndex];
    if (position === undefined) return undefined;
    const entry = {
      index: position.index,
      term: position.term,
      leaderTerm: request.term,
      incarnation,
      wasLeader,
      shownBy: response,
    };
    this.#last = later(this.#last, entry);
    return entry;
  }

  /** Returns whether the request is from a later leader whose log may differ at or before the entry. */
  #mayOverwrite(request: AppendEntries | InstallSnapshot, entry: StoredEntry | undefined): boolean {
    if (entry === undefined || request.term <= entry.leaderTerm) return false;
    if (request.type === 'InstallSnapshot') return true;
    return positionsIn(request).some(
      ({ index, term }) => index > 0 && index <= entry.index && this.#terms.get(index) !== term,
    );
  }
}

function later(known: StoredEntry | undefined, entry: StoredEntry): StoredEntry {
  return known !== undefined && isUpToDate(known, entry) ? known : entry;
}
