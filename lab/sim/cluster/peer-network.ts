/** The network between simulated nodes. It captures their messages, and carries them over the links. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Call } from '../../formats/history/rpc.ts';
import type { SendResult } from '../world/sim-flow.ts';
import type { SimLinks } from '../world/sim-links.ts';
import { responseTimeoutMs } from '../world/timeouts.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { LossReason } from '../world/world-event.ts';
import { MessageCapture } from './message-capture.ts';
import type { NetworkFaults } from './network-faults.ts';
import type { NodeNotice } from './node-process.ts';
import type { PeerMessage } from './peer-message.ts';
import type { ClusterContext, Transport } from './sim-program.ts';

/** What the network needs of a node. */
export interface Receiver {
  readonly starts: number;
  readonly isUp: boolean;
  receive(message: PeerMessage): void;
  notify(notice: NodeNotice): void;
}

/** Gets all messages in place of the links, and decides their delivery. Fake peers do, and so do separate clocks. */
export interface MessageInterceptor {
  take(message: PeerMessage): void;
  /** The receiver of this request has ended without a response. */
  abandon(request: PeerMessage): void;
}

/** Approximate size of the greeting on a new connection. */
const greetingBytes = 48;

export class PeerNetwork {
  readonly transport: Transport;
  readonly capture: MessageCapture;
  readonly bytesSent = new Map<NodeId, number>();
  interceptor: MessageInterceptor | undefined;
  readonly #context: ClusterContext;
  readonly #links: SimLinks;
  readonly #faults: NetworkFaults;
  readonly #receivers: ReadonlyMap<NodeId, Receiver>;
  readonly #hasConnections: boolean;
  /** For each receiver, functions that repeat the last request of each sender and kind. */
  readonly #lastRequests = new Map<NodeId, Map<string, () => void>>();
  #lastPacket = 0;

  constructor(
    context: ClusterContext,
    links: SimLinks,
    faults: NetworkFaults,
    receivers: ReadonlyMap<NodeId, Receiver>,
    transport: Transport,
  ) {
    this.transport = transport;
    this.capture = new MessageCapture(context, links);
    this.#context = context;
    this.#links = links;
    this.#faults = faults;
    this.#receivers = receivers;
    this.#hasConnections = transport === 'connections';
  }

  /** Returns false if the send fails immediately, as on a refused connection. */
  send(to: NodeId, messages: readonly PeerMessage[]): boolean {
    const receiver = this.#receivers.get(to);
    // A fake peer may have a name that the cluster does not know, and still gets its responses.
    if (messages.some(({ from, isResponse }) => !isResponse && (receiver === undefined || from === to)))
      return false;
    if (this.interceptor !== undefined) {
      for (const message of messages) this.interceptor.take(message);
      return true;
    }
    for (const message of messages) this.capture.sent(message);
    if (receiver === undefined || (this.#hasConnections && !receiver.isUp)) return false;
    return messages.every((message) => this.#send(message, receiver));
  }

  /** Notifies the other nodes that `node` has started. Real peers notice this when it reconnects. */
  connect(node: NodeId): void {
    if (!this.#hasConnections || this.interceptor !== undefined) return;
    // A transport may resend requests when it reconnects. They test what the node remembers, before a leader tells it.
    for (const resend of this.#lastRequests.get(node)?.values() ?? []) if (this.#faults.resends()) resend();
    for (const [peer, receiver] of this.#receivers) {
      if (peer === node) continue;
      const { starts } = receiver;
      this.#links.flow(node, peer).send({
        bytes: greetingBytes,
        delayMs: this.#faults.usualMs(node, peer),
        overtakes: false,
        deliver: () => {
          if (receiver.isUp && receiver.starts === starts)
            receiver.notify({ kind: 'connection', peer: node, isOpen: true });
        },
      });
    }
  }

  /** Takes note that `node` has ended without a response to these requests. */
  disconnect(node: NodeId, requests: Iterable<PeerMessage>): void {
    if (this.interceptor !== undefined) {
      for (const request of requests) this.interceptor.abandon(request);
      return;
    }
    for (const request of requests) this.#failEarly(request);
    for (const receiver of this.#receivers.values())
      receiver.notify({ kind: 'connection', peer: node, isOpen: false });
  }

  #send(message: PeerMessage, receiver: Receiver): boolean {
    const { time, counts } = this.#context;
    const { from, to, call, isResponse, payload } = message;
    if (!this.#hasConnections && call !== undefined && !isResponse)
      call.timeout = time.after(responseTimeoutMs * nsPerMs, () => call.end());
    this.bytesSent.set(from, (this.bytesSent.get(from) ?? 0) + payload.bytes);
    const delivery = this.#faults.delivery(from, to);
    if (delivery.isLost) {
      counts.messagesLost += 1;
      this.#lose(message, this.#emitSent(message), 'network');
      return true;
    }
    const sent = this.#transmit(message, receiver, delivery.delayMs, delivery.overtakes);
    if (payload.resendKey !== undefined) {
      const last = this.#lastRequests.get(to) ?? new Map<string, () => void>();
      last.set(
        `${from} ${payload.resendKey}`,
        () => void this.#transmit(message, receiver, delivery.usualMs, true),
      );
      this.#lastRequests.set(to, last);
    }
    if (sent !== 'sent') return sent !== 'refused';
    if (delivery.overtakes) counts.messagesOvertaken += 1;
    const duplicateMs = this.#faults.duplicateMs(delivery, payload.mayDuplicate === true);
    if (duplicateMs !== undefined) {
      counts.messagesRepeated += 1;
      this.#transmit(message, receiver, duplicateMs, true);
    }
    return true;
  }

  /** Sends one copy of a message over its link. */
  #transmit(message: PeerMessage, receiver: Receiver, delayMs: number, overtakes: boolean): SendResult {
    const { from, to, call, isResponse, payload } = message;
    const [id, { starts }] = [this.#emitSent(message), receiver];
    const sent = this.#links.flow(from, to).send({
      bytes: payload.bytes,
      delayMs,
      overtakes,
      rpc: rpcOf(message),
      // The course's `Call` has no timeout of its own, so it returns a response however late that is.
      held: isResponse ? () => call?.cancelTimeout() : undefined,
      due: (atNs) => this.#context.emit({ kind: 'due', id, atNs }),
      lose: () => this.#lose(message, id, 'link'),
      deliver: () => this.#arrive(message, id, receiver, receiver.starts !== starts),
    });
    if (sent !== 'sent') this.#lose(message, id, 'link');
    return sent;
  }

  /** @param isLate whether the receiver has restarted since the message was sent */
  #arrive(message: PeerMessage, id: number, receiver: Receiver, isLate: boolean): void {
    const { conditions, counts, emit } = this.#context;
    const { from, to, call, isResponse, payload } = message;
    const isStale = isLate && this.#hasConnections && !conditions.network.reachesNextIncarnation;
    const isAccepted = receiver.isUp && !isStale;
    if (isAccepted && isLate) counts.messagesToNextLife += 1;
    if (!isAccepted) emit({ kind: 'lost', id, reason: 'receiver' });
    else if (payload.core === undefined) emit({ kind: 'delivered', id });
    else emit({ kind: 'arrived', id, from, to, message: payload.core });
    // A node gets responses while it is still starting, but none to the calls of an earlier incarnation.
    if (isResponse) call?.end(payload);
    else if (isAccepted) {
      this.capture.delivered(message);
      receiver.receive(message);
    } else this.#failEarly(message);
  }

  #lose(message: PeerMessage, id: number, reason: LossReason): void {
    this.#context.emit({ kind: 'lost', id, reason });
    this.#failEarly(message);
  }

  #failEarly({ from, to, call, isResponse }: PeerMessage): void {
    if (this.#hasConnections || call === undefined) return;
    const afterMs = isResponse
      ? this.#faults.earlyFailureMs(to, from)
      : this.#faults.earlyFailureMs(from, to);
    if (afterMs !== undefined) this.#context.time.after(afterMs * nsPerMs, () => call.end());
  }

  /** Assigns an ID to one copy of a message, and emits its event. */
  #emitSent(message: PeerMessage): number {
    const { from, to, payload } = message;
    const [id, { emit }] = [++this.#lastPacket, this.#context];
    if (payload.core !== undefined) emit({ kind: 'sent', id, from, to, message: payload.core });
    else if (payload.line !== undefined)
      emit({ kind: 'sent-line', id, from, to, line: payload.line.bytes, rpc: rpcOf(message) });
    return id;
  }
}

function rpcOf({ call, isResponse }: PeerMessage): { request: Call; isResponse: boolean } | undefined {
  const request = call?.captured?.request;
  return request && { request, isResponse };
}
