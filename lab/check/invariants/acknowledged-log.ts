/**
 * The log of a node, as far as it has told others. An entry that it acknowledged to a leader, or sent as one, stays in
 * the log until a later leader replaces it, so the node's votes and its own requests for votes have to agree with it.
 */
import type { AppendEntries, Call, RequestVote } from '../../formats/history/rpc.ts';
import { inWords, type Ruling } from './breach.ts';
import { judgeVote } from './judge-elections.ts';
import { isUpToDate, type Position } from './term-log.ts';

/** The last entry that the node is known to have, and the leader to whom it said so. */
export interface LastEntry extends Position {
  /** Whether the node was that leader. */
  readonly isOwn: boolean;
  readonly leaderTerm: number;
  /** How often the node had been started by then. */
  readonly start: number;
}

/** The entry before those of the call, and these. */
export function placesIn({ prevLogIndex, prevLogTerm, entries }: AppendEntries): readonly Position[] {
  return [prevLogTerm, ...entries.map((entry) => entry.term)].map((term, at) => ({
    index: prevLogIndex + at,
    term,
  }));
}

export class AcknowledgedLog {
  /** The term of the latest leader that called the node. */
  #leaderTerm = 0;
  #last: LastEntry | undefined;
  /** The terms of the entries up to the last one, as far as they are known, by index. */
  readonly #terms = new Map<number, number>();

  get last(): LastEntry | undefined {
    return this.#last;
  }

  /** A new leader replaces the node's entries where its own are others. */
  called(call: Call): void {
    const { type, term } = call;
    if ((type !== 'AppendEntries' && type !== 'InstallSnapshot') || term < this.#leaderTerm) return;
    this.#leaderTerm = term;
    if (this.#last === undefined || this.#last.leaderTerm === term) return;
    if (type === 'InstallSnapshot' || this.#differs(call, this.#last.index)) this.#last = undefined;
  }

  /** The node takes an append. @param matchIndex the last entry that its answer covers */
  acknowledges(call: AppendEntries, matchIndex: number, start: number): void {
    const index = call.prevLogIndex + call.entries.length;
    // The answer may be read late, when a later leader has written already, or cover a part of the entries only.
    if (call.term >= this.#leaderTerm && matchIndex >= index) this.#has(call, index, start, false);
  }

  /** The node leads, and a peer has its entries up to `upTo`. */
  leads(call: AppendEntries, upTo: number, start: number): void {
    if (call.term >= this.#leaderTerm) this.#has(call, upTo, start, true);
  }

  #has(call: AppendEntries, upTo: number, start: number, isOwn: boolean): void {
    for (const { index, term } of placesIn(call)) this.#terms.set(index, term);
    const entry = placesIn(call).find(({ index }) => index === upTo);
    if (entry !== undefined && (this.#last === undefined || !isUpToDate(this.#last, entry)))
      this.#last = { ...entry, leaderTerm: call.term, start, isOwn };
  }

  /** Whether the log of the leader may be another one than the node's, up to an index. */
  #differs(call: AppendEntries, upTo: number): boolean {
    return placesIn(call).some(({ index, term }) => index <= upTo && this.#terms.get(index) !== term);
  }

  /** The node votes. @param before what it had told about its log when it was asked */
  judgeVote(candidate: string, call: RequestVote, before: LastEntry | undefined, start: number): Ruling {
    // A later leader may have replaced the entry meanwhile.
    if (before === undefined || before.leaderTerm !== this.#last?.leaderTerm) return undefined;
    if (isUnsaved(before, start)) return undefined;
    return judgeVote(call.term, candidate, { index: call.lastLogIndex, term: call.lastLogTerm }, before);
  }

  /** The node asks for votes, and tells how its log ends. */
  judgeCandidate({ term, lastLogIndex, lastLogTerm }: RequestVote, start: number): Ruling {
    const last = this.#last;
    // In its own term it may have acknowledged entries after it had asked.
    if (last === undefined || last.leaderTerm >= term) return undefined;
    if (isUnsaved(last, start)) return undefined;
    if (isUpToDate({ index: lastLogIndex, term: lastLogTerm }, last)) return undefined;
    const end = inWords({ index: lastLogIndex, term: lastLogTerm });
    const how = `asks for votes with a log that ends with ${end}`;
    // A log that is as long has another entry in that place.
    if (last.start === start && lastLogIndex >= last.index)
      return { rule: 'log-matching', says: `${acknowledged(last)}, and ${how}` };
    return lost(last, start, how);
  }
}

/** A leader sends entries before it has them on its disk. */
const isUnsaved = (last: LastEntry, start: number): boolean => last.isOwn && last.start !== start;

function lost(last: LastEntry, start: number, how: string): Ruling {
  if (last.isOwn) return { rule: 'leader-appends-only', says: `${acknowledged(last)}, and ${how}` };
  return last.start === start
    ? { rule: 'truncates-conflicts-only', says: `${acknowledged(last)}, and ${how}` }
    : { rule: 'log-remembered', says: `${acknowledged(last)}, and after a restart it ${how}` };
}

function acknowledged(last: LastEntry): string {
  if (last.isOwn) return `had sent ${inWords(last)} as the leader of term ${last.leaderTerm}`;
  return `had acknowledged ${inWords(last)} to the leader of term ${last.leaderTerm}`;
}
