/** Gathers the lines of all nodes that concern other nodes, to compare them afterwards. */
import type { NodeId } from '../../formats/history/history.ts';
import type { TraceEvent } from '../../formats/history/trace.ts';
import type { TracedNode } from './traced-node.ts';
import type { Statement } from './breach.ts';
import { KnownEntries, type LoggedEntry } from './known-entries.ts';
import type { VoterConfig } from './quorums.ts';
import type { Position, TermLog } from './term-log.ts';

export interface Vote extends Statement {
  readonly candidate: NodeId;
  /** The last entry of the voter's log. */
  readonly last: Position;
  readonly voting: VoterConfig;
}

export interface TracedLeadership extends Statement {
  /** The leader's log when it was elected. */
  readonly log: TermLog;
  /** The configurations that were in force for it. */
  readonly votings: Set<VoterConfig>;
  /** The line with which it first committed an entry of its term. */
  settled?: TraceEvent;
}

/** A node's statement about one place of its log. */
export interface LogStatement extends Statement {
  readonly index: number;
  /** The term of the entry there; undefined if the node had none, or its term is unknown. */
  readonly entryTerm: number | undefined;
}

/** It called entries up to here committed, or acknowledged them. */
export interface LogMark extends LogStatement {
  readonly isLeader: boolean;
  /** The configuration in force for it. */
  readonly voting: VoterConfig;
  /** The one until just before: it may have counted by that one still. */
  readonly before: VoterConfig | undefined;
}

export interface AppendedCommand extends Statement, LoggedEntry {
  readonly command: string;
}

export interface AppliedCommand extends Statement {
  readonly command: string;
}

export class TracedCluster {
  readonly votes: Vote[] = [];
  /** Each start, with the term that the node found. */
  readonly restarts: Statement[] = [];
  readonly leaderships: TracedLeadership[] = [];
  /** Of those that differ in nothing but the index, the last and highest. */
  readonly commits: LogMark[] = [];
  readonly acknowledgements: LogMark[] = [];
  /** Entries that followers took in the place of others, the first of each node and term. */
  readonly replacements: LogStatement[] = [];
  /** Entries that are two although they have one index and one term. */
  readonly unequal: (readonly [one: AppendedCommand, other: AppendedCommand])[] = [];
  /** Two nodes that applied different commands at one index. */
  readonly torn: (readonly [one: AppliedCommand, other: AppliedCommand])[] = [];
  readonly entries = new KnownEntries<AppendedCommand>((one, other) => one.command === other.command);
  /** By index. */
  readonly applied = new Map<number, AppliedCommand>();
  /** By term and node: how far it had that term's entries while it was in that term. */
  readonly #held = new Map<number, Map<NodeId, number>>();
  /** By term: its only leadership, or undefined if it has several. */
  readonly #leaders = new Map<number, TracedLeadership | undefined>();
  /** The term and the node of each of `replacements`. */
  readonly #replacing = new Set<string>();

  /** Takes in a line of a node, after the node's own `TracedNode` has. */
  hear(traced: TracedNode, event: TraceEvent): void {
    const { node, term, log, isLeader } = traced;
    const { line } = event;
    switch (line.raft) {
      case 'append': {
        if (line.term === term) this.#holds(traced, line.index);
        if (traced.deleted !== undefined && !isLeader) this.#replaced(traced, line.index, event);
        const follows = log.termAt(line.index - 1);
        const appended = { node, event, term, entry: line, command: line.command, follows };
        const other = this.entries.take(appended);
        if (other !== undefined) this.unequal.push([other, appended]);
        return;
      }
      case 'apply':
        this.#applies({ node, event, term, command: line.command }, line.index);
        return;
      case 'ack':
        keepHighest(this.acknowledgements, {
          ...{ node, event, term: line.term, isLeader, voting: traced.voting, index: line.index },
          before: undefined,
          entryTerm: log.termAt(line.index),
        });
        return;
      case 'commit': {
        const leads = traced.led?.term === line.term;
        const leadership = leads ? this.leaderships.at(-1) : undefined;
        if (leadership !== undefined && line.entryTerm === line.term) leadership.settled ??= event;
        const { voting, replaced } = traced;
        const isRecent = replaced?.at === event.at - 1 || line.index < (replaced?.upTo ?? 0);
        const before = isRecent ? replaced?.voting : undefined;
        keepHighest(this.commits, { node, event, isLeader: leads, voting, before, ...line });
        return;
      }
      case 'start':
        this.restarts.push({ node, event, term });
        this.#votes(traced, line.vote, event);
        return;
      case 'vote':
        this.#votes(traced, line.vote, event);
        return;
      case 'leader': {
        const leadership = {
          node,
          event,
          term: line.term,
          log: log.copy(),
          votings: new Set([traced.voting]),
        };
        this.leaderships.push(leadership);
        this.#leaders.set(line.term, this.#leaders.has(line.term) ? undefined : leadership);
        return;
      }
      case 'config':
        if (isLeader) this.leaderships.at(-1)?.votings.add(traced.voting);
        return;
      case 'install':
        this.#holds(traced, line.last);
        return;
      case 'truncate':
        return;
    }
  }

  /** The only node that says it led a term; undefined if there are several. */
  leaderOf(term: number): TracedLeadership | undefined {
    return this.#leaders.get(term);
  }

  /** How far a node had a term's entries while it was in that term. */
  held(node: NodeId, term: number): number {
    return this.#held.get(term)?.get(node) ?? 0;
  }

  #votes({ node, term, log, voting }: TracedNode, candidate: NodeId | null, event: TraceEvent): void {
    if (candidate !== null) this.votes.push({ node, event, term, candidate, last: log.last, voting });
  }

  #holds({ node, term }: TracedNode, index: number): void {
    const holders = this.#held.get(term) ?? new Map<NodeId, number>();
    this.#held.set(term, holders);
    if (index > (holders.get(node) ?? 0)) holders.set(node, index);
  }

  #replaced({ node, term, log }: TracedNode, index: number, event: TraceEvent): void {
    if (this.#replacing.has(`${term} ${node}`)) return;
    this.#replacing.add(`${term} ${node}`);
    this.replacements.push({ node, event, term, index, entryTerm: log.termAt(index) });
  }

  #applies(applied: AppliedCommand, index: number): void {
    const firstApplied = this.applied.get(index);
    if (firstApplied === undefined) this.applied.set(index, applied);
    else if (firstApplied.command !== applied.command) this.torn.push([firstApplied, applied]);
  }
}

function keepHighest(marks: LogMark[], mark: LogMark): void {
  const last = marks.at(-1);
  const isSame =
    last?.node === mark.node &&
    last.term === mark.term &&
    last.entryTerm === mark.entryTerm &&
    last.voting === mark.voting &&
    last.before === mark.before &&
    last.isLeader === mark.isLeader;
  if (isSame && mark.index >= last.index) marks.pop();
  marks.push(mark);
}
