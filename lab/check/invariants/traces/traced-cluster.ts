/** Collects the trace lines that must be compared with the lines of other nodes. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { TraceEvent } from '../../../formats/history/trace.ts';
import { FirstEntries } from '../first-entries.ts';
import type { VoterConfig } from '../quorums.ts';
import type { Position, TermLog } from '../term-log.ts';
import type { TracedNode } from './traced-node.ts';
import type { NodeTraceEvent } from '../violation.ts';

interface EventInTerm extends NodeTraceEvent {
  /** The term of the node when it printed the line. */
  readonly term: number;
}

export interface TracedVote extends EventInTerm {
  readonly candidate: NodeId;
  /** The last entry of the voter's log. */
  readonly last: Position;
  readonly voterConfig: VoterConfig;
}

export interface TracedLeadership extends EventInTerm {
  /** The leader's log when it was elected. */
  readonly log: TermLog;
  /** The configurations that the node used while it was the leader. */
  readonly voterConfigs: Set<VoterConfig>;
  /** The trace line in which the leader first committed an entry of its own term. */
  firstOwnCommit?: TraceEvent;
}

/** A trace line that refers to one index of the node's log. */
export interface TracedPosition extends EventInTerm {
  readonly index: number;
  /** The term of the entry at that index. Undefined if the node had no entry there, or its term is unknown. */
  readonly entryTerm: number | undefined;
}

/** A trace line in which the node committed or acknowledged the entries up to `index`. */
export interface LogMark extends TracedPosition {
  readonly isLeader: boolean;
  /** The node's active configuration. */
  readonly voterConfig: VoterConfig;
  /** The node's previous configuration. Set only if the node may still have used it to count replicas. */
  readonly previousConfig: VoterConfig | undefined;
}

export interface AppendedCommand extends EventInTerm {
  readonly entry: Position;
  /** The term of the preceding entry, if known. */
  readonly previousTerm: number | undefined;
  readonly command: string;
}

export interface AppliedCommand extends EventInTerm {
  readonly index: number;
  readonly command: string;
}

export class TracedCluster {
  readonly votes: TracedVote[] = [];
  /** Every start of a node, with the term that it recovered. */
  readonly starts: EventInTerm[] = [];
  readonly leaderships: TracedLeadership[] = [];
  /**
   * The `commit` trace lines. To save space, consecutive lines that differ only in their index are merged
   * into the one with the highest index. The same is done for `acknowledgements`.
   */
  readonly commits: LogMark[] = [];
  readonly acknowledgements: LogMark[] = [];
  /** For each follower and term, the first entry that it appended after a truncation. */
  readonly overwrites: TracedPosition[] = [];
  readonly entries = new FirstEntries<AppendedCommand>();
  /** Pairs of entries with the same index and term. */
  readonly copies: (readonly [first: AppendedCommand, copy: AppendedCommand])[] = [];
  /** The first command applied at each index. */
  readonly applied = new Map<number, AppliedCommand>();
  /** Pairs of different commands that were applied at the same index. */
  readonly divergentApplies: (readonly [first: AppliedCommand, other: AppliedCommand])[] = [];
  /** The data for `lastAppendedInTerm`, keyed by term and then by node. */
  readonly #lastAppended = new Map<number, Map<NodeId, number>>();
  /** The data for `leaderOf`, keyed by term. */
  readonly #leaders = new Map<number, TracedLeadership | undefined>();
  /** The term and node of each element of `overwrites`, so that each pair is added only once. */
  readonly #overwriteKeys = new Set<string>();

  /** Adds a trace line. Call this after `traced` is updated with that line. */
  add(traced: TracedNode, event: TraceEvent): void {
    const { node, term, log, isLeader, voterConfig } = traced;
    const { line } = event;
    switch (line.raft) {
      case 'append': {
        if (line.term === term) this.#addLastAppended(traced, line.index);
        if (traced.truncation !== undefined && !isLeader) this.#addOverwrite(traced, line.index, event);
        const previousTerm = log.termAt(line.index - 1);
        const appended = { node, event, term, entry: line, command: line.command, previousTerm };
        const first = this.entries.add(appended);
        if (first !== undefined) this.copies.push([first, appended]);
        return;
      }
      case 'apply':
        this.#addApplied({ node, event, term, index: line.index, command: line.command });
        return;
      case 'ack':
        keepHighest(this.acknowledgements, {
          node,
          event,
          term: line.term,
          isLeader,
          voterConfig,
          index: line.index,
          previousConfig: undefined,
          entryTerm: log.termAt(line.index),
        });
        return;
      case 'commit': {
        const leadsTerm = traced.leadership?.term === line.term;
        const leadership = leadsTerm ? this.leaderships.at(-1) : undefined;
        if (leadership !== undefined && line.entryTerm === line.term) leadership.firstOwnCommit ??= event;
        const { previousConfig: previous } = traced;
        const isRecent =
          previous?.replacedAtLine === event.at - 1 || line.index < (previous?.replacedAtIndex ?? 0);
        const previousConfig = isRecent ? previous?.voterConfig : undefined;
        keepHighest(this.commits, { node, event, isLeader: leadsTerm, voterConfig, previousConfig, ...line });
        return;
      }
      case 'start':
        this.starts.push({ node, event, term });
        this.#addVote(traced, line.vote, event);
        return;
      case 'vote':
        this.#addVote(traced, line.vote, event);
        return;
      case 'leader': {
        const leadership = {
          node,
          event,
          term: line.term,
          log: log.copy(),
          voterConfigs: new Set([voterConfig]),
        };
        this.leaderships.push(leadership);
        this.#leaders.set(line.term, this.#leaders.has(line.term) ? undefined : leadership);
        return;
      }
      case 'config':
        if (isLeader) this.leaderships.at(-1)?.voterConfigs.add(voterConfig);
        return;
      case 'install':
        this.#addLastAppended(traced, line.last);
        return;
      case 'truncate':
        return;
    }
  }

  /** Returns the record of a term's leader, or undefined if the traces show no leader or several. */
  leaderOf(term: number): TracedLeadership | undefined {
    return this.#leaders.get(term);
  }

  /**
   * Returns the highest log index at which the node stored an entry of `term`. Entries that the node stored
   * after moving to a later term do not count.
   */
  lastAppendedInTerm(node: NodeId, term: number): number {
    return this.#lastAppended.get(term)?.get(node) ?? 0;
  }

  #addVote({ node, term, log, voterConfig }: TracedNode, candidate: NodeId | null, event: TraceEvent): void {
    if (candidate !== null) this.votes.push({ node, event, term, candidate, last: log.last, voterConfig });
  }

  #addLastAppended({ node, term }: TracedNode, index: number): void {
    const byNode = this.#lastAppended.get(term) ?? new Map<NodeId, number>();
    this.#lastAppended.set(term, byNode);
    if (index > (byNode.get(node) ?? 0)) byNode.set(node, index);
  }

  #addOverwrite({ node, term, log }: TracedNode, index: number, event: TraceEvent): void {
    if (this.#overwriteKeys.has(`${term} ${node}`)) return;
    this.#overwriteKeys.add(`${term} ${node}`);
    this.overwrites.push({ node, event, term, index, entryTerm: log.termAt(index) });
  }

  #addApplied(applied: AppliedCommand): void {
    const first = this.applied.get(applied.index);
    if (first === undefined) this.applied.set(applied.index, applied);
    else if (first.command !== applied.command) this.divergentApplies.push([first, applied]);
  }
}

function keepHighest(marks: LogMark[], mark: LogMark): void {
  const last = marks.at(-1);
  const isSame =
    last?.node === mark.node &&
    last.term === mark.term &&
    last.entryTerm === mark.entryTerm &&
    last.voterConfig === mark.voterConfig &&
    last.previousConfig === mark.previousConfig &&
    last.isLeader === mark.isLeader;
  if (isSame && mark.index >= last.index) marks.pop();
  marks.push(mark);
}
