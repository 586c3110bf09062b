import * as z from 'zod';
import type { NodeId } from '../../../formats/history/history.ts';
import type { Call } from '../../../formats/history/rpc.ts';
import { messageOf } from '../../../support/lab-error.ts';
import { wireFor } from '../../protocols/wire-for.ts';
import type { Wire } from '../../protocols/wire.ts';
import { callsAndAnswers, lettersOfMembers } from './message-readers.ts';
import type { Way } from './call-recorder.ts';
import { MessageFault, type messageFaultSchema } from './message-fault.ts';
import { MessageRecord } from './message-record.ts';
import { Spool, type Side } from './spool.ts';

/** Nodes that talk without end must not fill the disk of the lab. */
const heardBytesMax = 256 * 1024 * 1024;

export const wiretapSchema = z.object({
  path: z.string(),
  /** When the run began, on the machine's monotonic clock. */
  beganNs: z.string().regex(/^-?\d+$/),
  /** The proxies between nodes, by name, with the node that dials and the one that is dialled. */
  links: z.record(z.string(), z.object({ from: z.string(), to: z.string() })),
  /** The voters of the first configuration, which the messages of etcd do not tell. */
  voters: z.array(z.string()).default([]),
  /** The protocol; that of `docs/rpc.md` by default. */
  wire: z
    .union([
      z.literal('etcd'),
      z.object({ library: z.literal('hashicorp-raft'), firstByte: z.int().optional() }),
    ])
    .optional(),
});

/** The state of one direction of a link in the next proxy, which injects the faults. */
export const droppedSchema = z.object({
  link: z.string(),
  side: z.enum(['request', 'answer']),
  isDropped: z.boolean(),
});

/** A connection on which one node asks another. */
export interface HeardConnection {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The address of `to`. */
  readonly upstream: string;
  /** Undefined for that of etcd, in which each message stands for itself. */
  readonly wire: Wire | undefined;
  /** The faults in force, by name. */
  readonly faults: ReadonlyMap<string, MessageFault>;
  /** The calls that came while a fault was in force. */
  readonly openCalls: Map<number, Call>;
  /** The way back, where answers only keep their order. */
  answers?: { strike(fault: MessageFault): void };
  /** The first request, where it tells what the connection is for. */
  opening?: string;
  /** The address of each node that was dialled. */
  readonly addresses: ReadonlyMap<NodeId, string>;
  hear(side: Side, bytes: Buffer, lost: boolean): void;
}

/** Keeps the messages between nodes, strikes single ones, and in the end writes the record. */
export class Wiretap implements Disposable {
  readonly #path: string;
  readonly #beganNs: bigint;
  /** By the name of each one's proxy. */
  readonly #ways: Readonly<Record<string, Way>>;
  /** The voters of the first configuration. */
  readonly #voters: readonly NodeId[];
  readonly #spool: Spool;
  readonly #wire: Wire | undefined;
  readonly #faults = new Map<string, MessageFault>();
  /** The directions whose bytes the next proxy drops, as `LINK SIDE`. */
  readonly #dropped = new Set<string>();
  readonly #addresses = new Map<NodeId, string>();
  /** The way of each connection, by the connection's number. */
  readonly #connections: Way[] = [];

  constructor(settings: z.input<typeof wiretapSchema>, bytesMax = heardBytesMax) {
    const { path, beganNs, links, voters = [], wire } = settings;
    this.#voters = voters;
    this.#path = path;
    this.#beganNs = BigInt(beganNs);
    this.#ways = structuredClone(links);
    this.#wire = wire === 'etcd' ? undefined : wireFor(wire, new Map());
    this.#spool = new Spool(`${path}.heard`, bytesMax);
  }

  /** A new connection through a proxy; undefined if that is not between two nodes. */
  connection(name: string, upstream: string): HeardConnection | undefined {
    const way = this.#ways[name];
    if (way === undefined) return undefined;
    const connection = this.#connections.push(way) - 1;
    const addresses = this.#addresses.set(way.to, upstream);
    const hear = (side: Side, bytes: Buffer, isLostHere: boolean): void => {
      const lost = isLostHere || (this.#dropped.size > 0 && this.#dropped.has(`${name} ${side}`));
      this.#spool.add({ time: this.#timeNs(), connection, side, lost, bytes });
    };
    const [wire, faults] = [this.#wire, this.#faults];
    return { ...way, upstream, wire, faults, openCalls: new Map(), addresses, hear };
  }

  setDropped({ link, side, isDropped }: z.infer<typeof droppedSchema>): void {
    if (isDropped) this.#dropped.add(`${link} ${side}`);
    else this.#dropped.delete(`${link} ${side}`);
  }

  impose({ name, ...fault }: z.infer<typeof messageFaultSchema>): void {
    this.#faults.set(name, new MessageFault(fault));
  }

  fault(name: string): MessageFault | undefined {
    return this.#faults.get(name);
  }

  lift(name: string): void {
    const fault = this.#faults.get(name);
    this.#faults.delete(name);
    fault?.end();
  }

  [Symbol.dispose](): void {
    using spool = this.#spool;
    using record = new MessageRecord(this.#path);
    const readerOn =
      this.#wire === undefined
        ? lettersOfMembers(this.#voters, record, Object.values(this.#ways))
        : callsAndAnswers(this.#wire, record);
    const readers = new Map(this.#connections.map((way, connection) => [connection, readerOn(way)]));
    for (const piece of spool.read()) {
      try {
        readers.get(piece.connection)?.(piece);
      } catch (error) {
        // The rest of a connection cannot be read after bytes that are not as its protocol says.
        readers.delete(piece.connection);
        const way = this.#connections[piece.connection];
        record.gap(piece.time, `between ${way?.from} and ${way?.to}: ${messageOf(error)}`);
      }
    }
    if (spool.end !== undefined) record.gap(this.#timeNs(), spool.end);
  }

  #timeNs(): number {
    return Number(process.hrtime.bigint() - this.#beganNs);
  }
}
