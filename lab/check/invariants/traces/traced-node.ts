/** The state of one node, reconstructed line by line from its trace. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { TraceEvent, TraceLine } from '../../../formats/history/trace.ts';
import { TermLog } from '../term-log.ts';
import type { VoterConfig } from '../quorums.ts';

type LineOf<Kind extends TraceLine['raft']> = Extract<TraceLine, { raft: Kind }>;

export class TracedNode {
  readonly node: NodeId;
  term = 0;
  vote: NodeId | null = null;
  log = new TermLog({ index: 0, term: 0 });
  /** The latest trace line that set the term or the vote. */
  voteEvent: TraceEvent | undefined;
  /** The latest term in which the node was the leader, and its last log index when it was elected. */
  leadership: { readonly term: number; readonly lastIndexAtElection: number } | undefined;
  /** The commit index. */
  commit = 0;
  /**
   * The term of the committed entry at index `commit`. The node's log may have another term at that index, if
   * the node has not stored the committed entry yet.
   */
  commitTerm = 0;
  /**
   * The last index that the node has applied since it started. It is undefined at first, because a restarted
   * node may either continue where it stopped or apply its log again. Installing a snapshot does not change
   * this index, because the node may still be applying the entries that the snapshot replaces.
   */
  lastApplied: number | undefined;
  /** The index from which the node has applied every entry without a gap. */
  appliedFrom: number | undefined;
  /** The active configuration. */
  voterConfig: VoterConfig;
  previousConfig:
    | { readonly voterConfig: VoterConfig; readonly replacedAtLine: number; readonly replacedAtIndex: number }
    | undefined;
  /** The latest configuration entry in the log. */
  loggedConfig:
    | { readonly index: number; readonly voterConfig: VoterConfig; readonly event: TraceEvent }
    | undefined;
  /**
   * Set while a restarted node is printing the entries that it recovered. `previousLog` is its log before the
   * restart.
   */
  recovery: { readonly previousLog: TermLog; readonly lastIndex: number } | undefined;
  /** The latest truncation in the current term. */
  truncation:
    | { readonly previousLog: TermLog; readonly fromIndex: number; readonly event: TraceEvent }
    | undefined;

  constructor(node: NodeId, initialConfig: VoterConfig) {
    this.node = node;
    this.voterConfig = initialConfig;
  }

  get isLeader(): boolean {
    return this.leadership?.term === this.term;
  }

  /** Updates the state with the next line of the trace. */
  take(event: TraceEvent): void {
    const { line } = event;
    switch (line.raft) {
      case 'append':
        this.#append(line, event);
        return;
      case 'apply':
        if (this.lastApplied === undefined || line.index !== this.lastApplied + 1)
          this.appliedFrom = line.index;
        this.lastApplied = line.index;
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
        if (line.term !== this.term) this.truncation = undefined;
        this.term = line.term;
        this.vote = line.vote;
        this.voteEvent = event;
        return;
      case 'leader':
        this.leadership = { term: line.term, lastIndexAtElection: this.log.lastIndex };
        return;
      case 'config':
        this.previousConfig = {
          voterConfig: this.voterConfig,
          replacedAtLine: event.at,
          replacedAtIndex: line.index,
        };
        this.voterConfig = line;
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
    this.recovery = last > snapshot ? { previousLog: this.log, lastIndex: last } : undefined;
    this.term = term;
    this.vote = vote;
    this.voteEvent = event;
    this.log = new TermLog({ index: snapshot, term: snapshotTerm });
    this.leadership = undefined;
    this.truncation = undefined;
    [this.commit, this.commitTerm] = [snapshot, snapshotTerm];
    this.lastApplied = undefined;
  }

  #install({ index, term, last }: LineOf<'install'>): void {
    // If the log contains the last entry of the snapshot, the entries after it may be kept.
    if (this.log.termAt(index) === term) this.log.truncate(last + 1);
    else this.log = new TermLog({ index, term });
    if (this.loggedConfig !== undefined && this.loggedConfig.index <= index) this.loggedConfig = undefined;
    if (index >= this.commit) [this.commit, this.commitTerm] = [index, term];
  }

  #append({ index, term, voters, outgoing = [] }: LineOf<'append'>, event: TraceEvent): void {
    // A node may keep entries that its snapshot covers. They do not change where its log ends.
    if (index <= this.log.base.index) return;
    // If the trace skips some indexes, the entries before this one are unknown. Start a new reconstructed log
    // here.
    if (index > this.log.lastIndex + 1) this.log = new TermLog({ index: index - 1, term: 0 });
    if (index <= this.log.lastIndex) this.log.truncate(index);
    this.log.append(term);
    if (this.recovery !== undefined && index >= this.recovery.lastIndex) this.recovery = undefined;
    if (voters !== undefined) this.loggedConfig = { index, voterConfig: { voters, outgoing }, event };
  }

  #truncate({ index }: LineOf<'truncate'>, event: TraceEvent): void {
    if (index > this.log.lastIndex) return;
    this.truncation = { previousLog: this.log.copy(), fromIndex: index, event };
    this.log.truncate(index);
    if (this.loggedConfig !== undefined && this.loggedConfig.index >= index) this.loggedConfig = undefined;
  }
}
