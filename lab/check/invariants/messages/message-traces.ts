/**
 * Converts captured messages into the trace lines that the nodes could have printed (`docs/reference/trace.md`). The result is good
 * enough to render votes and entries in a report, but too incomplete to check invariants.
 */
import { MessageIndex } from './message-index.ts';
import { isBindingVoteRequest } from './rpc-facts.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { AppendEntries, LogEntry } from '../../../formats/history/rpc.ts';
import type { Traces, TraceEvent, TraceLine } from '../../../formats/history/trace.ts';

interface Sources {
  readonly traces?: Traces | undefined;
  readonly messages?: readonly MessageLine[] | undefined;
}

/** Returns the traces that the nodes printed or, if there are none, traces converted from their messages. */
export function tracesIn({ traces, messages = [] }: Sources): Traces {
  return traces?.size ? traces : tracesOfMessages(messages);
}

export function tracesOfMessages(lines: readonly MessageLine[]): Traces {
  const writers = new Map<NodeId, TraceWriter>();
  for (const { exchange, response, timeNs } of MessageIndex.of(lines).messages) {
    const { from, to, request } = exchange;
    const sender = response === undefined ? from : to;
    const writer = writers.get(sender) ?? new TraceWriter(sender);
    writers.set(sender, writer);
    writer.timeNs = timeNs;
    if (isBindingVoteRequest(request) && (response === undefined || response.voteGranted === true))
      writer.vote(request.term, from);
    if (request.type === 'AppendEntries' && response === undefined) writer.lead(request);
    if (request.type === 'AppendEntries' && response?.success === true) writer.follow(request);
    if (request.type === 'InstallSnapshot' && response !== undefined && request.done)
      writer.install(request.lastIncludedIndex, request.lastIncludedTerm);
  }
  return new Map([...writers].map(([node, { events }]) => [node, events]));
}

/** Writes the trace of one node, and leaves out lines that would repeat earlier ones. */
class TraceWriter {
  readonly events: TraceEvent[] = [];
  /** The timestamp for the trace lines that are written next. */
  timeNs = 0;
  readonly #node: NodeId;
  /** The terms of the entries written so far. Element 0 is log index 1. */
  readonly #terms: number[] = [];
  #vote = { term: 0, candidate: '' };
  #leaderTerm = 0;
  #commitIndex = 0;

  constructor(node: NodeId) {
    this.#node = node;
  }

  vote(term: number, candidate: NodeId): void {
    if (this.#vote.term === term && this.#vote.candidate === candidate) return;
    this.#vote = { term, candidate };
    this.#write({ raft: 'vote', term, vote: candidate });
  }

  lead({ term, prevLogIndex, entries, leaderCommit }: AppendEntries): void {
    if (term > this.#leaderTerm) {
      this.#leaderTerm = term;
      this.vote(term, this.#node);
      this.#write({ raft: 'leader', term });
    }
    this.#append(prevLogIndex, entries);
    if (leaderCommit <= this.#commitIndex) return;
    this.#commitIndex = leaderCommit;
    this.#write({ raft: 'commit', term, index: leaderCommit, entryTerm: this.#terms[leaderCommit - 1] ?? 0 });
  }

  follow({ term, prevLogIndex, entries }: AppendEntries): void {
    this.#append(prevLogIndex, entries);
    if (entries.length > 0) this.#write({ raft: 'ack', term, index: prevLogIndex + entries.length });
  }

  install(index: number, term: number): void {
    this.#terms.length = index;
    this.#terms[index - 1] = term;
    this.#write({ raft: 'install', index, term, last: index });
  }

  #append(prevLogIndex: number, entries: readonly LogEntry[]): void {
    entries.forEach((entry, offset) => {
      const index = prevLogIndex + 1 + offset;
      if (this.#terms[index - 1] === entry.term) return;
      if (index <= this.#terms.length) this.#write({ raft: 'truncate', index });
      this.#terms.length = index;
      this.#terms[index - 1] = entry.term;
      const command = typeof entry.command === 'string' ? entry.command : 'none';
      this.#write({ raft: 'append', index, term: entry.term, command });
    });
  }

  #write(line: TraceLine): void {
    this.events.push({ line, at: this.events.length + 1, timeNs: this.timeNs });
  }
}
