/** A node as its own lines tell of it, up to one of them. */
import type { NodeId } from '../../formats/history/history.ts';
import type { TraceEvent, TraceLine } from '../../formats/history/trace.ts';
import { TermLog } from './term-log.ts';
import type { VoterConfig } from './quorums.ts';

type LineOf<Kind extends TraceLine['raft']> = Extract<TraceLine, { raft: Kind }>;

export class TracedNode {
  readonly node: NodeId;
  term = 0;
  vote: NodeId | null = null;
  log = new TermLog({ index: 0, term: 0 });
  /** The line of the latest vote or term. */
  voted: TraceEvent | undefined;
  /** The latest term that it led, and the end of its log when that began. */
  led: { readonly term: number; readonly from: number } | undefined;
  commit = 0;
  /** Of the entry at the commit index, by which it can be told whether the log has it already. */
  commitTerm = 0;
  /**
   * The last entry that it applied in this life; undefined before the first, since it may go on or begin
   * anew. A snapshot does not count: the node may be applying the entries that the snapshot replaces.
   */
  applied: number | undefined;
  /** Since here it has applied every entry. */
  appliedFrom: number | undefined;
  /** The configuration in force, and the one before it with the line that ended that. */
  voting: VoterConfig;
  replaced: { readonly voting: VoterConfig; readonly at: number; readonly upTo: number } | undefined;
  /** The latest entry with a configuration in its log. */
  configured:
    { readonly index: number; readonly voting: VoterConfig; readonly event: TraceEvent } | undefined;
  /** While it counts the entries that a start found: those that it had told of before. */
  counting: { readonly log: TermLog; readonly upTo: number } | undefined;
  /** Entries that it deleted in this term. */
  deleted: { readonly log: TermLog; readonly from: number; readonly event: TraceEvent } | undefined;

  /** @param first the configuration that the cluster begins with */
  constructor(node: NodeId, first: VoterConfig) {
    this.node = node;
    this.voting = first;
  }

  get isLeader(): boolean {
    return this.led?.term === this.term;
  }

  take(event: TraceEvent): void {
    const { line } = event;
    switch (line.raft) {
      case 'append':
        this.#append(line, event);
        return;
      case 'apply':
        if (this.applied === undefined || line.index !== this.applied + 1) this.appliedFrom = line.index;
        this.applied = line.index;
        return;
      case 'commit':
        if (line.index < this.commit) return;
        this.commit = line.index;
        this.commitTerm = line.entryTerm;
        return;
      case 'truncate':
        this.#truncate(line, event);
        return;
      case 'vote':
        if (line.term !== this.term) this.deleted = undefined;
        this.term = line.term;
        this.vote = line.vote;
        this.voted = event;
        return;
      case 'leader':
        this.led = { term: line.term, from: this.log.lastIndex };
        return;
      case 'config':
        this.replaced = { voting: this.voting, at: event.at, upTo: line.index };
        this.voting = line;
        return;
      case 'install':
        this.#install(line);
        return;
      case 'start':
        this.#start(line, event);
        return;
      case 'ack':
        return;
    }
  }

  #start({ term, vote, last, snapshot, snapshotTerm }: LineOf<'start'>, event: TraceEvent): void {
    this.counting = last > snapshot ? { log: this.log, upTo: last } : undefined;
    this.term = term;
    this.vote = vote;
    this.voted = event;
    this.log = new TermLog({ index: snapshot, term: snapshotTerm });
    this.led = undefined;
    this.deleted = undefined;
    [this.commit, this.commitTerm] = [snapshot, snapshotTerm];
    this.applied = undefined;
  }

  #install({ index, term, last }: LineOf<'install'>): void {
    // The entries behind the same last entry may stay.
    if (this.log.termAt(index) === term) this.log.truncate(last + 1);
    else this.log = new TermLog({ index, term });
    if (this.configured !== undefined && this.configured.index <= index) this.configured = undefined;
    if (index >= this.commit) [this.commit, this.commitTerm] = [index, term];
  }

  #append({ index, term, voters, outgoing = [] }: LineOf<'append'>, event: TraceEvent): void {
    // After a gap only the new entries are known.
    if (index > this.log.lastIndex + 1) this.log = new TermLog({ index: index - 1, term: 0 });
    if (index <= this.log.lastIndex) this.log.truncate(index);
    this.log.append(term);
    if (this.counting !== undefined && index >= this.counting.upTo) this.counting = undefined;
    if (voters !== undefined) this.configured = { index, voting: { voters, outgoing }, event };
  }

  #truncate({ index }: LineOf<'truncate'>, event: TraceEvent): void {
    if (index > this.log.lastIndex) return;
    this.deleted = { log: this.log.copy(), from: index, event };
    this.log.truncate(index);
    if (this.configured !== undefined && this.configured.index >= index) this.configured = undefined;
  }
}
