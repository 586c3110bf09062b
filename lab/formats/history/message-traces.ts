/**
 * Makes the lines that each node could print (`docs/trace.md`) from its messages. They are enough to draw its
 * votes and entries, but not complete.
 */
import type { NodeId } from './history.ts';
import type { MessageLine, CallLine } from './messages.ts';
import type { AppendEntries, LogEntry } from './rpc.ts';
import type { Traces, TraceEvent, TraceLine } from './trace.ts';

interface Sources {
  readonly traces?: Traces | undefined;
  readonly messages?: readonly MessageLine[] | undefined;
}

/** The traces that nodes printed or, without them, those that their messages tell. */
export function tracesIn({ traces, messages = [] }: Sources): Traces {
  return traces?.size ? traces : tracesOfMessages(messages);
}

export function tracesOfMessages(messages: readonly MessageLine[]): Traces {
  const nodes = new Map<NodeId, HeardNode>();
  const nodeOf = (name: NodeId): HeardNode => {
    const node = nodes.get(name) ?? new HeardNode(name);
    nodes.set(name, node);
    return node;
  };
  const calls = new Map<number, CallLine>();
  for (const passed of messages) {
    if ('call' in passed) {
      const { id, from, call, time } = passed;
      calls.set(id, passed);
      const node = nodeOf(from).at(time);
      if (call.type === 'RequestVote' && call.preVote !== true) node.votes(call.term, from);
      if (call.type === 'AppendEntries') node.leads(call);
    } else if ('answer' in passed) {
      const request = calls.get(passed.re);
      if (request === undefined) continue;
      const { from, to, call } = request;
      const { answer } = passed;
      const node = nodeOf(to).at(passed.time);
      if (call.type === 'RequestVote' && call.preVote !== true && answer.voteGranted === true)
        node.votes(call.term, from);
      if (call.type === 'AppendEntries' && answer.success === true) node.follows(call);
      if (call.type === 'InstallSnapshot' && call.done)
        node.installs(call.lastIncludedIndex, call.lastIncludedTerm);
    }
  }
  return new Map([...nodes].map(([name, { event }]) => [name, event]));
}

class HeardNode {
  readonly event: TraceEvent[] = [];
  readonly #name: NodeId;
  /** The terms of the entries, from the first on. */
  readonly #log: number[] = [];
  #timeNs = 0;
  #vote = { term: 0, to: '' };
  #led = 0;
  #commit = 0;

  constructor(name: NodeId) {
    this.#name = name;
  }

  at(timeNs: number): this {
    this.#timeNs = timeNs;
    return this;
  }

  votes(term: number, to: NodeId): void {
    if (this.#vote.term === term && this.#vote.to === to) return;
    this.#vote = { term, to };
    this.#tell({ raft: 'vote', term, vote: to });
  }

  leads({ term, prevLogIndex, entries, leaderCommit }: AppendEntries): void {
    if (term > this.#led) {
      this.#led = term;
      this.votes(term, this.#name);
      this.#tell({ raft: 'leader', term });
    }
    this.#holds(prevLogIndex, entries);
    if (leaderCommit <= this.#commit) return;
    this.#commit = leaderCommit;
    this.#tell({ raft: 'commit', term, index: leaderCommit, entryTerm: this.#log[leaderCommit - 1] ?? 0 });
  }

  follows({ term, prevLogIndex, entries }: AppendEntries): void {
    this.#holds(prevLogIndex, entries);
    if (entries.length > 0) this.#tell({ raft: 'ack', term, index: prevLogIndex + entries.length });
  }

  installs(index: number, term: number): void {
    this.#log.length = index;
    this.#log[index - 1] = term;
    this.#tell({ raft: 'install', index, term, last: index });
  }

  #holds(after: number, entries: readonly LogEntry[]): void {
    entries.forEach((entry, at) => {
      const index = after + 1 + at;
      if (this.#log[index - 1] === entry.term) return;
      if (index <= this.#log.length) this.#tell({ raft: 'truncate', index });
      this.#log.length = index;
      this.#log[index - 1] = entry.term;
      const command = typeof entry.command === 'string' ? entry.command : 'none';
      this.#tell({ raft: 'append', index, term: entry.term, command });
    });
  }

  #tell(line: TraceLine): void {
    this.event.push({ line, at: this.event.length + 1, timeNs: this.#timeNs });
  }
}
