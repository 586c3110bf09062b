/** Derives the committed log entries from captured messages. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Call } from '../../../formats/history/rpc.ts';
import type { CommittedEntry } from '../rules/commits.ts';
import type { Position } from '../term-log.ts';
import { assertAtMost } from './assert.ts';
import type { CitedMessages } from './citations.ts';
import { entriesShownBy, lastPositionIn } from './rpc-facts.ts';

/** What the leader of one term has sent. */
interface SentLog {
  readonly firstLeader: NodeId;
  /** The terms of the entries, by index. */
  readonly terms: Map<number, number>;
  /** The first request with an entry at each index. */
  readonly requests: Map<number, Call>;
  /** The lowest index in `terms`. */
  firstIndex: number;
  commitIndex: number;
}

interface AnnouncedCommit extends CommittedEntry {
  /** The request that carried the entry, and the one that announced its commit. */
  readonly shownBy: CitedMessages;
}

export class Commits {
  readonly initialIndex: number;
  #highestIndex: number;
  #firstLeaderTerm = Infinity;
  readonly #lastIndexes = new Map<string, number>();
  readonly #entries = new Map<number, AnnouncedCommit>();
  readonly #logsByTerm = new Map<number, SentLog>();

  constructor(initialIndex: number) {
    this.initialIndex = initialIndex;
    this.#highestIndex = initialIndex;
  }

  /** Returns whether a log can start with this entry, so that no leader needs to send it. */
  isInitial({ index, term }: Position): boolean {
    return index <= this.initialIndex || term < this.#firstLeaderTerm;
  }

  /** Returns the highest log index that a node has mentioned in its requests of a term. */
  lastIndexSentBy(node: NodeId, term: number): number {
    return this.#lastIndexes.get(`${node} ${term}`) ?? 0;
  }

  /**
   * An upper bound on the commit index of every checked node. All nodes share this bound, because they may
   * exchange commit indexes in custom message fields that the lab cannot read.
   */
  get highestIndex(): number {
    return this.#highestIndex;
  }

  advanceTo(index: number): void {
    this.#highestIndex = Math.max(this.#highestIndex, index);
  }

  /**
   * Returns the committed entry at this index. An entry is known once a leader has both sent it and announced
   * it as committed. If leaders disagree, the first such entry is returned.
   */
  entryAt(index: number): AnnouncedCommit | undefined {
    return this.#entries.get(index);
  }

  /** Returns the first request in which the leader of `term` sent an entry at `index`. */
  requestWith(term: number, index: number): Call | undefined {
    return this.#logsByTerm.get(term)?.requests.get(index);
  }

  /**
   * Returns the first node that was seen to send AppendEntries in this term, even if the capture has a gap.
   */
  firstLeaderOf(term: number): NodeId | undefined {
    return this.#logsByTerm.get(term)?.firstLeader;
  }

  assertConsistent(term: number): void {
    const announced = this.#logsByTerm.get(term)?.commitIndex ?? this.initialIndex;
    assertAtMost(announced, this.#highestIndex, 'the bound on commit indexes covers every announced commit');
  }

  add(from: NodeId, request: Call): void {
    const { term } = request;
    const lastIndex = Math.max(this.lastIndexSentBy(from, term), lastPositionIn(request).index);
    this.#lastIndexes.set(`${from} ${term}`, lastIndex);
    if (request.type !== 'AppendEntries') return;
    const leaderCommit = Math.min(request.leaderCommit, lastIndex);
    this.#firstLeaderTerm = Math.min(this.#firstLeaderTerm, term);
    const log = this.#logsByTerm.get(term) ?? {
      firstLeader: from,
      terms: new Map<number, number>(),
      requests: new Map<number, Call>(),
      firstIndex: Infinity,
      commitIndex: 0,
    };
    this.#logsByTerm.set(term, log);
    for (const entry of entriesShownBy(request)) {
      log.terms.set(entry.index, entry.term);
      if (!log.requests.has(entry.index)) log.requests.set(entry.index, request);
    }
    log.firstIndex = Math.min(log.firstIndex, request.prevLogIndex);
    for (const index of indexesToVisit(log, leaderCommit)) {
      const entryTerm = log.terms.get(index);
      if (entryTerm !== undefined && !this.#entries.has(index))
        this.#entries.set(index, {
          node: from,
          term,
          index,
          entryTerm,
          shownBy: [log.requests.get(index), request],
        });
    }
    log.commitIndex = Math.max(log.commitIndex, leaderCommit);
  }
}

/** Returns the newly committed indexes at which the log may have an entry. A faulty leader's range can be huge. */
function indexesToVisit({ terms, firstIndex, commitIndex }: SentLog, last: number): readonly number[] {
  const first = Math.max(firstIndex, commitIndex + 1);
  if (last < first) return [];
  return last - first <= terms.size
    ? Array.from({ length: last - first + 1 }, (_, offset) => first + offset)
    : [...terms.keys()].filter((index) => index >= first && index <= last);
}
