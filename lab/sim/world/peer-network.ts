/** Messages between nodes: lost, repeated, late, and overtaking each other, as the run's conditions say. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { entryBytes, type Entry } from '@raft-lab/node/core/entry.ts';
import type { Message, Outgoing } from '@raft-lab/node/core/messages.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { drawDelayMs, share } from './conditions.ts';
import type { Parcel, Departure } from './sim-flow.ts';
import type { SimLinks } from './sim-links.ts';
import type { Surroundings } from './surroundings.ts';
import { nsPerMs } from './virtual-time.ts';
import type { LossReason } from './world-event.ts';

/** A node as the network sees it: called when messages arrive. */
export interface Receiver {
  /** Counts the node's starts; 0 before the first. */
  readonly starts: number;
  readonly isUp: boolean;
  receive(from: NodeId, message: Message): void;
  peerRestarted(peer: NodeId): void;
}

/** All nodes but one, in whose place the lab speaks. */
interface PeerPlayer {
  /** The one node sends a message. Returns false if nobody takes it. */
  take(to: NodeId, message: Message): boolean;
  hangUpAll(): void;
}

/** About the size of a message without its entries and its snapshot's bytes. */
const messageBytes = 48;

export class PeerNetwork {
  readonly #world: Surroundings;
  readonly #random: Random;
  readonly #links: SimLinks;
  readonly #receivers: ReadonlyMap<NodeId, Receiver>;
  readonly #bytesSent = new Map<NodeId, number>();
  #played: PeerPlayer | undefined;
  #ids = 0;
  #calm = false;

  constructor(world: Surroundings, links: SimLinks, receivers: ReadonlyMap<NodeId, Receiver>) {
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, 'network'));
    this.#links = links;
    this.#receivers = receivers;
    if (world.conditions.network.clogsPerMinute > 0) this.#clogLater();
  }

  get bytesSent(): ReadonlyMap<NodeId, number> {
    return this.#bytesSent;
  }

  /** All nodes but one are played from now on, as long as they are not started. */
  play(peers: PeerPlayer): void {
    this.#played = peers;
  }

  /** From here on nothing is lost, repeated or overtaken but by the links' faults. */
  calm(): void {
    this.#calm = true;
  }

  /** Returns false if the sender knows at once that nobody is there. */
  send(from: NodeId, { to, message }: Outgoing): boolean {
    const receiver = this.#receivers.get(to);
    if (receiver?.isUp !== true) return this.#played?.take(to, message) ?? false;
    const cut = this.#cutShort(message);
    const bytes = bytesOf(cut);
    const { conditions, counts, tell } = this.#world;
    const { lost, repeated, overtaken, lateMsMax } = conditions.network;
    const faulty = !this.#calm;
    const overtakes = faulty && this.#random.chance(overtaken);
    const delayMs = drawDelayMs(this.#random, conditions.network.delayMs);
    this.#bytesSent.set(from, (this.#bytesSent.get(from) ?? 0) + bytes);
    if (faulty && this.#random.chance(lost)) {
      counts.messagesLost += 1;
      tell({ kind: 'lost', id: this.#leaves(from, to, cut), reason: 'network' });
      return true;
    }
    const carry = (delayMs: number, overtakes: boolean): Departure =>
      this.#carry(from, to, receiver, cut, { bytes, delayMs, overtakes });
    const sent = carry(overtakes ? delayMs + share(this.#random) * lateMsMax : delayMs, overtakes);
    if (overtakes && sent === 'sent') counts.messagesOvertaken += 1;
    if (faulty && sent === 'sent' && this.#random.chance(repeated) && isRepeatable(message)) {
      counts.messagesRepeated += 1;
      carry(delayMs + share(this.#random) * lateMsMax, true);
    }
    return sent !== 'refused';
  }

  /** `node` began a new life, and everyone learns of it when it dials. */
  restarted(node: NodeId): void {
    this.#played?.hangUpAll();
    for (const [peer, receiver] of this.#receivers) {
      if (peer === node) continue;
      const { starts } = receiver;
      this.#links.flow(node, peer).send({
        bytes: messageBytes,
        delayMs: drawDelayMs(this.#random, this.#world.conditions.network.delayMs),
        overtakes: false,
        deliver: () => {
          if (receiver.isUp && receiver.starts === starts) receiver.peerRestarted(node);
        },
      });
    }
  }

  /** Puts one copy of a message on its way. */
  #carry(
    from: NodeId,
    to: NodeId,
    receiver: Receiver,
    message: Message,
    way: Pick<Parcel, 'bytes' | 'delayMs' | 'overtakes'>,
  ): Departure {
    const { conditions, counts, tell } = this.#world;
    const id = this.#leaves(from, to, message);
    const { starts } = receiver;
    const lose = (reason: LossReason): void => tell({ kind: 'lost', id, reason });
    const sent = this.#links.flow(from, to).send({
      ...way,
      due: (atNs) => tell({ kind: 'due', id, atNs }),
      lose: () => lose('link'),
      deliver: () => {
        const isLate = receiver.starts !== starts;
        if (!receiver.isUp || (isLate && !conditions.network.reachesNextLife)) {
          lose('receiver');
          return;
        }
        if (isLate) counts.messagesToNextLife += 1;
        tell({ kind: 'arrived', id, from, to, message });
        receiver.receive(from, message);
      },
    });
    if (sent !== 'sent') lose('link');
    return sent;
  }

  /** Returns the id of the message. */
  #leaves(from: NodeId, to: NodeId, message: Message): number {
    this.#ids += 1;
    this.#world.tell({ kind: 'sent', id: this.#ids, from, to, message });
    return this.#ids;
  }

  /** A sender with small messages: the entries that do not fit are missed by the receiver, and sent again. */
  #cutShort(message: Message): Message {
    const { appendEntriesMax } = this.#world.conditions.network;
    if (this.#calm || message.kind !== 'append' || message.entries.length <= appendEntriesMax) return message;
    return { ...message, entries: message.entries.slice(0, appendEntriesMax) };
  }

  #clogLater(): void {
    const { time, conditions, counts } = this.#world;
    const everyMs = 60_000 / conditions.network.clogsPerMinute;
    time.after(drawDelayMs(this.#random, [1, everyMs]) * nsPerMs, () => {
      if (this.#calm) return;
      const [from, to] = this.#random.sample([...this.#receivers.keys()], 2);
      if (from === undefined || to === undefined) return;
      const flow = this.#links.flow(from, to);
      const forMs = share(this.#random) * conditions.network.clogMsMax;
      flow.impose('clog', { kind: 'hold' });
      counts.linksClogged += 1;
      time.after(forMs * nsPerMs, () => void flow.lift('clog'));
      this.#clogLater();
    });
  }
}

/**
 * The refusal of a repeated request to append would be taken for that of the first, which may have been
 * accepted: for a client's request a node relies on its transport, a stream that repeats nothing. Raft's own
 * messages rely on nothing.
 */
function isRepeatable({ kind }: Message): boolean {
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
