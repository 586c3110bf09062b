/**
 * Members of etcd send messages one way, and on several connections. This tells which of them are calls, and which call
 * each of the others answers.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Answer, Call, LogEntry } from '../../../formats/history/rpc.ts';
import { EtcdConfigurations } from './configurations.ts';
import { readAnswer, readCall, types } from './messages.ts';
import type { Message } from './raftpb.ts';

interface SentCall {
  readonly id: number;
  readonly call: Call;
  readonly isHeartbeat: boolean;
}

export type CallOrAnswer =
  { readonly id: number; readonly call: Call } | { readonly re: number; readonly answer: Answer };

/** More than a leader sends before it waits for answers. */
const sentMax = 4_096;

export class CallMatcher {
  /** The last calls of each member to each other one. */
  readonly #sent = new Map<string, SentCall[]>();
  /** By member, the latest term in which it certainly was. */
  readonly #terms = new Map<NodeId, number>();
  readonly #configurations: EtcdConfigurations;
  #calls = 0;

  /** @param voters those of the beginning */
  constructor(voters: readonly NodeId[]) {
    this.#configurations = new EtcdConfigurations(voters);
  }

  /** @returns undefined for a message that says nothing of what the paper has */
  hear(from: NodeId, to: NodeId, message: Message): CallOrAnswer | undefined {
    this.#configurations.knows(message.from, from);
    this.#configurations.knows(message.to, to);
    const call = this.#callIn(message);
    // A question for a read index names no term.
    if (call?.type === 'ReadIndex') return undefined;
    if (call === undefined) return this.#answerIn(from, to, message);
    if (call.type !== 'RequestVote' || call.preVote !== true) this.#noteTerm(from, call.term);
    const id = ++this.#calls;
    const sent = this.#sentBy(from, to);
    sent.push({ id, call, isHeartbeat: message.type === types.heartbeat });
    if (sent.length > 2 * sentMax) sent.splice(0, sentMax);
    return { id, call };
  }

  #callIn(message: Message): Call | undefined {
    const call = readCall(message);
    if (call?.type === 'InstallSnapshot') return this.#configurations.ofSnapshot(call);
    if (call?.type !== 'AppendEntries') return call;
    const whole = this.#configurations.ofEntries(call);
    return { ...whole, entries: whole.entries.map(readable) };
  }

  #answerIn(from: NodeId, to: NodeId, message: Message): CallOrAnswer | undefined {
    const sent = this.#sentBy(to, from);
    const answerTo = ({ call, isHeartbeat }: SentCall): Answer | undefined =>
      call.type === 'InstallSnapshot' && message.index < call.lastIncludedIndex
        ? undefined
        : readAnswer(message, call, isHeartbeat);
    // An answer tells how far both logs agree. It may be to an earlier append, and says the same of a later one.
    const isExact = (one: SentCall): boolean => {
      const { call } = one;
      const end = call.type === 'AppendEntries' ? call.prevLogIndex + call.entries.length : undefined;
      return end === message.index && answerTo(one) !== undefined;
    };
    const request = sent.findLast(isExact) ?? sent.findLast((one) => answerTo(one) !== undefined);
    const answer = request && answerTo(request);
    if (request === undefined || answer === undefined) return undefined;
    const { id: re, call } = request;
    // A member that would vote names the term that it was asked about, and stays in its own.
    if (answer.voteGranted === true && call.type === 'RequestVote' && call.preVote === true)
      return { re, answer: { ...answer, term: this.#terms.get(from) ?? 0 } };
    this.#noteTerm(from, answer.term);
    return { re, answer };
  }

  #sentBy(from: NodeId, to: NodeId): SentCall[] {
    const way = `${from} ${to}`;
    const sent = this.#sent.get(way) ?? [];
    this.#sent.set(way, sent);
    return sent;
  }

  #noteTerm(node: NodeId, term: number): void {
    this.#terms.set(node, Math.max(this.#terms.get(node) ?? 0, term));
  }
}

/** The texts in a command, such as a key and its value, without the bytes that keep them apart. */
function readable(entry: LogEntry): LogEntry {
  const { command } = entry;
  if (command === null || command === undefined) return entry;
  return { ...entry, command: (command as { readonly data: string }).data.replaceAll(/[^ -~]+/g, ' ') };
}
