/** Builds small message captures for tests. */
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { RpcResponse, Call, LogEntry } from '../../../formats/history/rpc.ts';
import { checkCapture, type NodeEvent } from '../messages/check-capture.ts';

export interface Rpc {
  readonly from: string;
  readonly to: string;
  readonly call: Call;
  readonly answer?: RpcResponse | undefined;
}

export const first = { voters: ['n1', 'n2', 'n3'], outgoing: [] };

/**
 * Returns a message capture of these RPCs. The messages are one nanosecond apart, and each response directly
 * follows its request.
 */
export function captureOf(...rpcs: readonly Rpc[]): readonly MessageLine[] {
  const messages: MessageLine[] = [];
  for (const [id, { from, to, call, answer }] of rpcs.entries()) {
    messages.push({ time: messages.length, id, from, to, call });
    if (answer !== undefined) messages.push({ time: messages.length, re: id, answer });
  }
  return messages;
}

export const vote = (from: string, to: string, term: number, voteGranted: boolean, last = 0): Rpc => ({
  from,
  to,
  call: { type: 'RequestVote', term, lastLogIndex: last, lastLogTerm: last },
  answer: { term, voteGranted },
});
export const append = (
  from: string,
  to: string,
  term: number,
  after: readonly [index: number, term: number],
  entries: readonly (number | LogEntry)[],
  leaderCommit: number,
  answer?: RpcResponse,
): Rpc => ({
  from,
  to,
  answer,
  call: {
    type: 'AppendEntries',
    term,
    prevLogIndex: after[0],
    prevLogTerm: after[1],
    leaderCommit,
    entries: entries.map((entry) => (typeof entry === 'number' ? { term: entry, command: 'x' } : entry)),
  },
});
export const rulesIn = (
  messages: readonly MessageLine[],
  events: readonly NodeEvent[] = [],
  initialConfig = first,
): string[] => checkCapture(messages, initialConfig, events).violations.map(({ rule }) => rule);

export const ok = (term: number, matchIndex?: number): RpcResponse => ({ term, success: true, matchIndex });
export const campaign = (from: string, term: number, lastLogIndex: number, lastLogTerm: number): Rpc => ({
  from,
  to: 'n3',
  call: { type: 'RequestVote', term, lastLogIndex, lastLogTerm },
});
/** n1 leads term 1, and n2 has acknowledged its first entry. */
export const replicated = [vote('n1', 'n2', 1, true), append('n1', 'n2', 1, [0, 0], [1], 0, ok(1))];
