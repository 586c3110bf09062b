/**
 * The simulated network between nodes. It drops, duplicates, delays and reorders messages at the rates that
 * were chosen for the run.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { entryBytes, type Entry } from '@raft-lab/node/core/entry.ts';
import type { Message, Outgoing } from '@raft-lab/node/core/messages.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { randomDelayMs, randomFraction } from '../world/conditions.ts';
import type { Payload, RpcConnections } from './rpc-connections.ts';
import type { Packet, SendResult } from '../world/sim-flow.ts';
import type { SimLinks } from '../world/sim-links.ts';
import type { SimContext } from '../world/sim-context.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { LossReason } from '../world/world-event.ts';

/** The interface through which the network delivers messages to a node. */
export interface Receiver {
  /** Number of times that the node was started. */
  readonly starts: number;
  readonly isUp: boolean;
  receive(from: NodeId, message: Message): void;
  peerRestarted(peer: NodeId): void;
}

/** The fake peers of a single node under test. */
interface FakePeers {
  /** Accepts a message from the node under test. Returns false if the fake peers have been disposed. */
  take(to: NodeId, message: Message): boolean;
  hangUpAll(): void;
}

/** Approximate size of a message, excluding entries and snapshot data. */
const messageBytes = 48;

export class PeerNetwork {
  readonly #world: SimContext;
  readonly #random: Random;
  readonly #links: SimLinks;
  readonly #receivers: ReadonlyMap<NodeId, Receiver>;
  readonly #bytesSent = new Map<NodeId, number>();
  readonly #rpc: RpcConnections | undefined;
  #fakePeers: FakePeers | undefined;
  /** For each receiver, functions that repeat the last RPC of each sender and kind. */
  readonly #lastRequests = new Map<NodeId, Map<string, () => void>>();
  #ids = 0;
  #faultsStopped = false;
  /** Whether the series of clogs ended while the faults were stopped. */
  #isClogDue = false;

  /** @param rpc without it, the nodes exchange the core's own messages */
  constructor(
    world: SimContext,
    links: SimLinks,
    receivers: ReadonlyMap<NodeId, Receiver>,
    rpc?: RpcConnections,
  ) {
    this.#rpc = rpc;
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, 'network'));
    this.#links = links;
    this.#receivers = receivers;
    if (world.conditions.network.clogsPerMinute > 0) this.#clogLater();
  }

  get bytesSent(): ReadonlyMap<NodeId, number> {
    return this.#bytesSent;
  }

  /** From now on, the fake peers receive every message whose destination is not a running node. */
  setFakePeers(peers: FakePeers): void {
    this.#fakePeers = peers;
  }

  /** Stops dropping, duplicating and reordering messages. Link faults that the plan injects still apply. */
  stopFaults(isStopped = true): void {
    this.#faultsStopped = isStopped;
    if (isStopped || !this.#isClogDue) return;
    this.#isClogDue = false;
    this.#clogLater();
  }

  /** Returns false if the send fails immediately, as on a refused connection. */
  send(from: NodeId, { to, message }: Outgoing): boolean {
    const receiver = this.#receivers.get(to);
    const cut = this.#limitEntries(message);
    const payloads = this.#rpc?.encode(from, to, cut) ?? [{ decode: () => [cut] }];
    if (receiver?.isUp !== true) return this.#fakePeers?.take(to, message) ?? false;
    return payloads.every((payload) => this.#sendPayload(from, to, receiver, cut, payload));
  }

  #sendPayload(from: NodeId, to: NodeId, receiver: Receiver, message: Message, payload: Payload): boolean {
    const bytes = bytesOf(message);
    const { conditions, counts, emit } = this.#world;
    const { lost, duplicated, reordered, extraDelayMsMax } = conditions.network;
    const faulty = !this.#faultsStopped;
    const overtakes = faulty && this.#random.chance(reordered);
    const delayMs = randomDelayMs(this.#random, conditions.network.delayMs);
    this.#bytesSent.set(from, (this.#bytesSent.get(from) ?? 0) + bytes);
    if (faulty && this.#random.chance(lost)) {
      counts.messagesLost += 1;
      emit({ kind: 'lost', id: this.#emitSent(from, to, message), reason: 'network' });
      return true;
    }
    const transmit = (delayMs: number, overtakes: boolean): SendResult =>
      this.#transmit(from, to, receiver, message, payload, { bytes, delayMs, overtakes });
    const sent = transmit(
      overtakes ? delayMs + randomFraction(this.#random) * extraDelayMsMax : delayMs,
      overtakes,
    );
    if (payload.rpc?.isResponse === false && !('pre' in message && message.pre)) {
      const last = this.#lastRequests.get(to) ?? new Map<string, () => void>();
      this.#lastRequests.set(
        to,
        last.set(`${from} ${message.kind}`, () => void transmit(delayMs, true)),
      );
    }
    if (overtakes && sent === 'sent') counts.messagesOvertaken += 1;
    if (faulty && sent === 'sent' && this.#random.chance(duplicated) && mayDuplicate(message)) {
      counts.messagesRepeated += 1;
      transmit(delayMs + randomFraction(this.#random) * extraDelayMsMax, true);
    }
    return sent !== 'refused';
  }

  /** Notifies the other nodes that `node` has restarted. Real peers notice this when it reconnects. */
  restarted(node: NodeId): void {
    this.#fakePeers?.hangUpAll();
    // A transport may resend requests when it reconnects. They test what the node remembers, before a leader tells it.
    if (!this.#faultsStopped && this.#world.conditions.network.reachesNextIncarnation)
      for (const repeat of this.#lastRequests.get(node)?.values() ?? [])
        if (this.#random.chance(1 / 2)) repeat();
    for (const [peer, receiver] of this.#receivers) {
      if (peer === node) continue;
      const { starts } = receiver;
      this.#links.flow(node, peer).send({
        bytes: messageBytes,
        delayMs: randomDelayMs(this.#random, this.#world.conditions.network.delayMs),
        overtakes: false,
        deliver: () => {
          if (receiver.isUp && receiver.starts === starts) receiver.peerRestarted(node);
        },
      });
    }
  }

  /** Sends one copy of a message over its link. */
  #transmit(
    from: NodeId,
    to: NodeId,
    receiver: Receiver,
    message: Message,
    { rpc, decode }: Payload,
    { bytes, delayMs, overtakes }: Pick<Packet, 'bytes' | 'delayMs' | 'overtakes'>,
  ): SendResult {
    const { conditions, counts, emit } = this.#world;
    const id = this.#emitSent(from, to, message);
    const { starts } = receiver;
    const lose = (reason: LossReason): void => emit({ kind: 'lost', id, reason });
    const sent = this.#links.flow(from, to).send({
      bytes,
      delayMs,
      overtakes,
      rpc,
      due: (atNs) => emit({ kind: 'due', id, atNs }),
      lose: () => lose('link'),
      deliver: () => {
        const isLate = receiver.starts !== starts;
        if (!receiver.isUp || (isLate && !conditions.network.reachesNextIncarnation)) {
          lose('receiver');
          return;
        }
        if (isLate) counts.messagesToNextLife += 1;
        emit({ kind: 'arrived', id, from, to, message });
        for (const decoded of decode()) receiver.receive(from, decoded);
      },
    });
    if (sent !== 'sent') lose('link');
    return sent;
  }

  /** Assigns an id to a message, emits its `sent` event, and returns the id. */
  #emitSent(from: NodeId, to: NodeId, message: Message): number {
    this.#ids += 1;
    this.#world.emit({ kind: 'sent', id: this.#ids, from, to, message });
    return this.#ids;
  }

  /**
   * Drops the entries of an append beyond `appendEntriesMax`, as if the sender had a small maximum message
   * size. The leader has to send the dropped entries again.
   */
  #limitEntries(message: Message): Message {
    const { appendEntriesMax } = this.#world.conditions.network;
    if (this.#faultsStopped || message.kind !== 'append' || message.entries.length <= appendEntriesMax)
      return message;
    return { ...message, entries: message.entries.slice(0, appendEntriesMax) };
  }

  #clogLater(): void {
    const { time, conditions, counts } = this.#world;
    const everyMs = 60_000 / conditions.network.clogsPerMinute;
    time.after(randomDelayMs(this.#random, [1, everyMs]) * nsPerMs, () => {
      this.#isClogDue = this.#faultsStopped;
      if (this.#faultsStopped) return;
      const [from, to] = this.#random.sample([...this.#receivers.keys()], 2);
      if (from === undefined || to === undefined) return;
      const flow = this.#links.flow(from, to);
      const forMs = randomFraction(this.#random) * conditions.network.clogMsMax;
      flow.impose('clog', { kind: 'hold' });
      counts.linksClogged += 1;
      time.after(forMs * nsPerMs, () => void flow.lift('clog'));
      this.#clogLater();
    });
  }
}

/**
 * Returns whether the network is allowed to duplicate a message. Raft tolerates duplicates of its own
 * messages. A forwarded client request, however, must arrive at most once. With two copies, the leader could
 * accept one and reject the other, and the client would get an error for a write that took effect.
 */
function mayDuplicate({ kind }: Message): boolean {
  return kind !== 'forward';
}

function bytesOf(message: Message): number {
  switch (message.kind) {
    case 'append':
      return message.entries.reduce((sum: number, entry: Entry) => sum + entryBytes(entry), messageBytes);
    case 'snapshot-chunk':
      return messageBytes + message.data.length;
    case 'forward':
      return messageBytes + message.command.length;
    default:
      return messageBytes;
  }
}
