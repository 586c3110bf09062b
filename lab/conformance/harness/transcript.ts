/** Everything that was said while a question was asked: the evidence. */
import type { Topic } from '../../results/diagram/moment.ts';
import type { Answer, Call, LogEntry } from '../../formats/history/rpc.ts';
import { isHeartbeat, isPreVote } from './calls.ts';

export interface TranscriptEntry {
  readonly atMs: number;
  /** The name of a node, or "client". */
  readonly from: string;
  readonly to: string;
  /** In words, as in "AppendEntries term 21, after 3 (term 20), 1 entry, commit 3". */
  readonly says: string;
  readonly kind: 'call' | 'answer' | 'request' | 'event';
  readonly topic: Topic;
  /** A pre-vote, or the answer to one. */
  readonly isPreVote?: true;
  /** The receiver did not answer, as if the message had been lost. */
  readonly isLost?: true;
}

/** A question that says more than this is told without its oldest heartbeats. */
const linesMax = 400;

export class Conversation {
  readonly #lines: TranscriptEntry[] = [];

  add(line: TranscriptEntry): void {
    this.#lines.push(line);
    if (this.#lines.length <= linesMax) return;
    const heartbeat = this.#lines.findIndex(({ topic }) => topic === 'heartbeat');
    this.#lines.splice(Math.max(0, heartbeat), 1);
  }

  get lines(): readonly TranscriptEntry[] {
    // An election that follows them tells more.
    const last = this.#lines.findLastIndex((line) => line.topic !== 'heartbeat' && line.isPreVote !== true);
    return withLastHeartbeats(this.#lines.filter((line, at) => at > last || line.isPreVote !== true));
  }
}

/** Heartbeats are many and alike. The last between two nodes tell what both knew in the end. */
function withLastHeartbeats(lines: readonly TranscriptEntry[]): readonly TranscriptEntry[] {
  const wayOf = ({ from, to }: TranscriptEntry): string => `${from} ${to}`;
  const last = new Map(lines.filter(({ topic }) => topic === 'heartbeat').map((line) => [wayOf(line), line]));
  return lines.filter((line) => line.topic !== 'heartbeat' || last.get(wayOf(line)) === line);
}

/** A call, or the answer to it, as a part of the conversation. */
export function utteranceOf(
  from: string,
  to: string,
  call: Call,
  answer?: Answer,
): Omit<TranscriptEntry, 'atMs'> {
  const about = {
    from,
    to,
    topic: topicOf(call, answer),
    ...(isPreVote(call) && { isPreVote: true as const }),
  };
  if (answer === undefined) return { ...about, kind: 'call', says: callInWords(call) };
  return { ...about, kind: 'answer', says: describeResponse(answer, call) };
}

function callInWords(call: Call): string {
  const { type, term } = call;
  const head = `${type} term ${term}`;
  switch (call.type) {
    case 'RequestVote':
      return `${head}${isPreVote(call) ? ' (pre-vote)' : ''}, log ends at ${call.lastLogIndex} (term ${call.lastLogTerm})`;
    case 'AppendEntries':
      return `${head}, after ${call.prevLogIndex} (term ${call.prevLogTerm}), ${entriesInWords(call.entries)}, commit ${call.leaderCommit}`;
    case 'InstallSnapshot':
      return `${head}, up to ${call.lastIncludedIndex} (term ${call.lastIncludedTerm}), ${call.data.length} characters from ${call.offset} on${call.done ? ', the last' : ''}`;
    case 'TimeoutNow':
    case 'ReadIndex':
      return head;
  }
}

/** @param call the one that is answered, if it is known */
export function describeResponse(answer: Answer, call?: Call): string {
  const { term, voteGranted, success, matchIndex, nextOffset, index } = answer;
  const vote = call !== undefined && isPreVote(call) ? 'pre-vote' : 'vote';
  const says = [
    voteGranted === undefined ? undefined : voteGranted ? `${vote} granted` : `no ${vote}`,
    success === undefined ? undefined : success ? 'success' : 'refused',
    matchIndex === undefined ? undefined : `up to ${matchIndex}`,
    nextOffset === undefined ? undefined : `go on at ${nextOffset}`,
    index === undefined ? undefined : `index ${index}`,
  ].filter((part) => part !== undefined);
  return [`term ${term}`, ...says].join(', ');
}

function entriesInWords(entries: readonly LogEntry[]): string {
  if (entries.length === 0) return 'no entries';
  const terms = [...new Set(entries.map(({ term }) => term))];
  return `${entries.length} ${entries.length === 1 ? 'entry' : 'entries'} of term ${terms.join(', ')}`;
}

function topicOf(call: Call, answer?: Answer): Topic {
  if (isHeartbeat(call)) return 'heartbeat';
  if (answer?.voteGranted === false || answer?.success === false) return 'refusal';
  if (answer !== undefined && answer.voteGranted === undefined) return 'answer';
  if (call.type === 'InstallSnapshot') return 'snapshot';
  return call.type === 'AppendEntries' ? 'entries' : 'election';
}
