/**
 * Reconstructs RPCs from etcd's peer traffic, which consists of one-way messages on several connections. Each
 * message is classified as a request or a response, and each response is matched to its request.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { RpcResponse, Call, LogEntry } from '../../../formats/history/rpc.ts';
import { EtcdConfigurations } from './configurations.ts';
import { readResponse, readCall, types } from './messages.ts';
import type { RaftpbMessage } from './raftpb.ts';

interface SentCall {
  readonly id: number;
  readonly call: Call;
  readonly isHeartbeat: boolean;
}

export type CallOrResponse =
  | { readonly id: number; readonly call: Call }
  | { readonly re: number; readonly response: RpcResponse };

/** How many RPCs to remember per link. This is more than a leader sends before it waits for responses. */
const sentMax = 4_096;

export class CallMatcher {
  /** The most recent RPCs on each directed link. */
  readonly #sent = new Map<string, SentCall[]>();
  /** The highest term that each member is known to have reached. */
  readonly #terms = new Map<NodeId, number>();
  readonly #configurations: EtcdConfigurations;
  #calls = 0;

  /** @param voters the voters of the initial configuration */
  constructor(voters: readonly NodeId[]) {
    this.#configurations = new EtcdConfigurations(voters);
  }

  /** Returns the message as an RPC or a response, or undefined if it has no equivalent in the Raft paper. */
  match(from: NodeId, to: NodeId, message: RaftpbMessage): CallOrResponse | undefined {
    this.#configurations.setName(message.from, from);
    this.#configurations.setName(message.to, to);
    // Proposals and read index responses are frequent, respond to no recorded RPC, and would each search all
    // RPCs of their link.
    if (message.type === types.prop || message.type === types.readIndexResp) return undefined;
    const call = this.#callIn(message);
    // Skip ReadIndex requests, because they carry no term.
    if (call?.type === 'ReadIndex') return undefined;
    if (call === undefined) return this.#responseIn(from, to, message);
    if (call.type !== 'RequestVote' || call.preVote !== true) this.#noteTerm(from, call.term);
    const id = ++this.#calls;
    const sent = this.#sentBy(from, to);
    sent.push({ id, call, isHeartbeat: message.type === types.heartbeat });
    if (sent.length > 2 * sentMax) sent.splice(0, sentMax);
    return { id, call };
  }

  #callIn(message: RaftpbMessage): Call | undefined {
    const call = readCall(message);
    if (call?.type === 'InstallSnapshot') return this.#configurations.ofSnapshot(call);
    if (call?.type !== 'AppendEntries') return call;
    const whole = this.#configurations.ofEntries(call);
    return { ...whole, entries: whole.entries.map(readable) };
  }

  #responseIn(from: NodeId, to: NodeId, message: RaftpbMessage): CallOrResponse | undefined {
    const sent = this.#sentBy(to, from);
    const responseTo = ({ call, isHeartbeat }: SentCall): RpcResponse | undefined =>
      call.type === 'InstallSnapshot' && message.index < call.lastIncludedIndex
        ? undefined
        : readResponse(message, call, isHeartbeat);
    // An etcd append response has no request ID, only the match index. Prefer the append whose last entry has
    // exactly that index. Otherwise use the latest RPC to which this message would be a valid response.
    const isExact = (candidate: SentCall): boolean => {
      const { call } = candidate;
      const end = call.type === 'AppendEntries' ? call.prevLogIndex + call.entries.length : undefined;
      return end === message.index && responseTo(candidate) !== undefined;
    };
    const request =
      sent.findLast(isExact) ?? sent.findLast((candidate) => responseTo(candidate) !== undefined);
    const response = request && responseTo(request);
    if (request === undefined || response === undefined) return undefined;
    const { id: re, call } = request;
    // etcd puts the proposed term into a granted pre-vote. Report the voter's current term instead, which a
    // pre-vote does not change.
    if (response.voteGranted === true && call.type === 'RequestVote' && call.preVote === true)
      return { re, response: { ...response, term: this.#terms.get(from) ?? 0 } };
    this.#noteTerm(from, response.term);
    return { re, response };
  }

  #sentBy(from: NodeId, to: NodeId): SentCall[] {
    const link = `${from} ${to}`;
    const sent = this.#sent.get(link) ?? [];
    this.#sent.set(link, sent);
    return sent;
  }

  #noteTerm(node: NodeId, term: number): void {
    this.#terms.set(node, Math.max(this.#terms.get(node) ?? 0, term));
  }
}

/**
 * Reduces an entry's binary command to its printable text, such as a key and a value. Each sequence of other
 * bytes becomes one space.
 */
function readable(entry: LogEntry): LogEntry {
  const { command } = entry;
  if (command === null || command === undefined) return entry;
  return { ...entry, command: (command as { readonly data: string }).data.replaceAll(/[^ -~]+/g, ' ') };
}
