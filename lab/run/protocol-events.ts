/**
 * Derives protocol events, such as "n2 votes for n1", from the messages between nodes while they are sent. The
 * events only time faults. They are no evidence, so a missed or spurious event cannot fail a node.
 */
import type { NodeId } from '../formats/history/history.ts';
import type { MessageLine } from '../formats/history/messages.ts';
import type { AppendEntries, RpcResponse } from '../formats/history/rpc.ts';
import type { EventName, ProtocolEvent } from '../formats/plan/plan.ts';

type Request = Extract<MessageLine, { call: unknown }>;

/** What a candidate or leader has sent in its latest term. */
interface Sender {
  readonly term: number;
  role: 'candidate' | 'leader' | 'follower';
  lastIndex: number;
  commitIndex: number | undefined;
}

/** A response is ignored if this many later requests are also waiting for theirs. */
const openRequestsMax = 10_000;

export class ProtocolEvents {
  readonly #senders = new Map<NodeId, Sender>();
  readonly #open = new Map<number, Request>();
  #elected: { readonly node: NodeId; readonly term: number } | undefined;

  /** The node that was elected in the highest term. */
  get leader(): NodeId | undefined {
    return this.#elected?.node;
  }

  /** Returns the events that a message shows. */
  see(line: MessageLine): ProtocolEvent[] {
    if ('call' in line) {
      if (line.call.type === 'RequestVote' && line.call.preVote === true) return [];
      this.#open.set(line.id, line);
      if (this.#open.size > openRequestsMax)
        for (const id of this.#open.keys().take(1)) this.#open.delete(id);
      return this.#ofRequest(line).map((name) => ({ name, node: line.from, peer: line.to }));
    }
    if (!('re' in line)) return [];
    const request = this.#open.get(line.re);
    if (request === undefined) return [];
    this.#open.delete(line.re);
    return this.#ofResponse(request, line.answer).map((name) => ({
      name,
      node: request.to,
      peer: request.from,
    }));
  }

  #ofRequest({ from, call }: Request): EventName[] {
    const { type, term } = call;
    const known = this.#senders.get(from);
    if (type === 'ReadIndex' || type === 'TimeoutNow' || term < (known?.term ?? 0)) return [];
    const sender: Sender =
      known?.term === term ? known : { term, role: 'candidate', lastIndex: 0, commitIndex: undefined };
    this.#senders.set(from, sender);
    if (type === 'RequestVote') return sender === known ? [] : ['campaigns'];
    const names: EventName[] = type === 'AppendEntries' ? progressOf(sender, call) : ['sends-snapshot'];
    if (sender.role !== 'candidate') return names;
    sender.role = 'leader';
    if (term >= (this.#elected?.term ?? 0)) this.#elected = { node: from, term };
    return ['is-elected', ...names];
  }

  #ofResponse({ to, call }: Request, { term, voteGranted, success }: RpcResponse): EventName[] {
    const names: EventName[] = [];
    const sender = this.#senders.get(to);
    const followsLeader = call.type === 'AppendEntries' && call.term === term;
    if (sender !== undefined && sender.role !== 'follower' && (term > sender.term || followsLeader)) {
      sender.role = 'follower';
      names.push('steps-down');
    }
    if (voteGranted === true) names.push('votes');
    if (call.type === 'AppendEntries' && success === false) names.push('rejects');
    if (call.type === 'AppendEntries' && success === true && call.entries.length > 0)
      names.push('acknowledges');
    if (call.type === 'InstallSnapshot' && call.done && call.term === term) names.push('installs-snapshot');
    return names;
  }
}

/** Returns what is new in a leader's request, and remembers it. */
function progressOf(leader: Sender, { prevLogIndex, entries, leaderCommit }: AppendEntries): EventName[] {
  const names: EventName[] = [];
  const added = entries.slice(Math.max(0, leader.lastIndex - prevLogIndex));
  if (added.length > 0) names.push('appends');
  if (added.some(({ configuration }) => configuration !== undefined)) names.push('appends-configuration');
  if (leaderCommit > (leader.commitIndex ?? Infinity)) names.push('commits');
  leader.lastIndex = Math.max(leader.lastIndex, prevLogIndex + entries.length);
  leader.commitIndex = Math.max(leader.commitIndex ?? 0, leaderCommit);
  return names;
}
