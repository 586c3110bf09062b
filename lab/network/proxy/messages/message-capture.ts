import { setImmediate as nextTurn } from 'node:timers/promises';
import * as z from 'zod';
import type { NodeId } from '../../../formats/history/history.ts';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { Call } from '../../../formats/history/rpc.ts';
import { messageOf } from '../../../support/lab-error.ts';
import { protocolFor } from '../../../adapters/protocols/known-protocols.ts';
import type { PeerProtocol } from '../../../adapters/protocols/peer-protocol.ts';
import { requestResponseReaders, etcdReaders, type Reader } from './message-readers.ts';
import type { NodeLink } from './call-recorder.ts';
import { MessageDraft } from './message-draft.ts';
import { MessageFault, type messageFaultSchema } from './message-fault.ts';
import { MessageFile, MessageRecord } from './message-record.ts';
import { Spool, type Side } from './spool.ts';

/** Limits the captured traffic, so that nodes that send endlessly cannot fill the disk. */
const captureBytesMax = 256 * 1024 * 1024;

/** A few milliseconds of parsing. */
const chunksPerTurn = 64;

export const captureSchema = z.object({
  path: z.string(),
  /** When the run began, on the machine's monotonic clock. */
  beganNs: z.string().regex(/^-?\d+$/),
  /**
   * The two nodes that each proxy connects, by proxy name. `from` opens the connections, and `to` accepts
   * them.
   */
  links: z.record(z.string(), z.object({ from: z.string(), to: z.string() })),
  /** The voters of the initial configuration, which cannot be derived from etcd's messages. */
  voters: z.array(z.string()).default([]),
  /** The peer protocol. Defaults to that of `docs/reference/rpc.md`. */
  wire: z
    .union([
      z.literal('etcd'),
      z.object({ library: z.literal('hashicorp-raft'), firstByte: z.int().optional() }),
    ])
    .optional(),
});

/**
 * A notification that Toxiproxy has started or stopped dropping one direction of a link. Toxiproxy drops
 * messages after they were captured, so the capture could not detect the loss by itself.
 */
export const droppedSchema = z.object({
  link: z.string(),
  side: z.enum(['request', 'answer']),
  isDropped: z.boolean(),
});

/** A connection that the node `from` has opened to the node `to`, and whose messages are captured. */
export interface CapturedConnection {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The address of `to`. */
  readonly upstream: string;
  /** The codec for the peer protocol. Undefined for etcd, which has its own parser. */
  readonly protocol: PeerProtocol | undefined;
  /** The active faults, by name. */
  readonly faults: ReadonlyMap<string, MessageFault>;
  /**
   * The RPCs that have no response yet, by ID. Used to look up which RPC a response belongs to. RPCs are
   * added only while a fault is active.
   */
  readonly openCalls: Map<number, Call>;
  /** The interceptor for the responses, in protocols that match responses by order. */
  responseInterceptor?: { inject(fault: MessageFault): void };
  /** The first HTTP request of an etcd connection, which determines the kind of stream. */
  opening?: string;
  /** The address of every node to which a connection has been opened so far. */
  readonly addresses: ReadonlyMap<NodeId, string>;
  capture(side: Side, bytes: Buffer, lost: boolean): void;
}

/**
 * Captures the messages between nodes, injects faults on single messages, and writes `messages.jsonl` on
 * disposal.
 */
export class MessageCapture implements Disposable {
  readonly #path: string;
  readonly #beganNs: bigint;
  /** The links, by proxy name. */
  readonly #nodeLinks: Readonly<Record<string, NodeLink>>;
  /** The voters of the initial configuration. */
  readonly #voters: readonly NodeId[];
  readonly #spool: Spool;
  /** A codec remembers the terms that it has read, so no two passes over the traffic may share one. */
  readonly #newProtocol: () => PeerProtocol | undefined;
  readonly #faults = new Map<string, MessageFault>();
  /** The link directions that Toxiproxy is currently dropping, as keys such as `n1~n2 request`. */
  readonly #dropped = new Set<string>();
  readonly #addresses = new Map<NodeId, string>();
  /** The link of each connection, indexed by connection number. */
  readonly #connections: NodeLink[] = [];
  /** Parses the traffic as it passes, once `follow` has been called. */
  #liveReader: Reader | undefined;
  /** What `#liveReader` has parsed. If it is complete, the end of the run need not parse the traffic again. */
  #draft: MessageDraft | undefined;
  /** A late response to a duplicate must not be written to a descriptor that another capture has by then. */
  #isClosed = false;

  constructor(settings: z.input<typeof captureSchema>, bytesMax = captureBytesMax) {
    const { path, beganNs, links, voters = [], wire } = settings;
    this.#voters = voters;
    this.#path = path;
    this.#beganNs = BigInt(beganNs);
    this.#nodeLinks = links;
    this.#newProtocol = () => (wire === 'etcd' ? undefined : protocolFor(wire, new Map()));
    this.#spool = new Spool(`${path}.spool`, bytesMax);
  }

  /** Registers a new connection through a proxy. Returns undefined if the proxy is not between two nodes. */
  connection(name: string, upstream: string): CapturedConnection | undefined {
    const nodeLink = this.#nodeLinks[name];
    if (nodeLink === undefined) return undefined;
    const connection = this.#connections.push(nodeLink) - 1;
    const addresses = this.#addresses.set(nodeLink.to, upstream);
    const capture = (side: Side, bytes: Buffer, isLostHere: boolean): void => {
      if (this.#isClosed) return;
      const lost = isLostHere || (this.#dropped.size > 0 && this.#dropped.has(`${name} ${side}`));
      const chunk = { time: this.#timeNs(), connection, side, lost, bytes };
      this.#spool.add(chunk);
      this.#liveReader?.(chunk);
    };
    const [protocol, faults] = [this.#newProtocol(), this.#faults];
    return { ...nodeLink, upstream, protocol, faults, openCalls: new Map(), addresses, capture };
  }

  setDropped({ link, side, isDropped }: z.infer<typeof droppedSchema>): void {
    const key = `${link} ${side === 'request' ? 'request' : 'response'}`;
    if (isDropped) this.#dropped.add(key);
    else this.#dropped.delete(key);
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

  /** Passes each further message to `listener` before it is forwarded. Repeated heartbeats are only counted. */
  follow(listener: (line: MessageLine) => void): void {
    let isLive = false;
    this.#draft?.[Symbol.dispose]();
    this.#draft = new MessageDraft(this.#path);
    const record = new MessageRecord((line) => {
      if (isLive) listener(line);
      if (this.#spool.end === undefined) this.#draft?.append(line);
    });
    const read = this.#readerInto(record);
    // A connection can be parsed only from its beginning.
    for (const chunk of this.#spool.read()) read(chunk);
    isLive = true;
    this.#liveReader = (chunk) => {
      if (this.#spool.end !== undefined) record.gap(chunk.time, this.#spool.end);
      read(chunk);
    };
  }

  /** Like disposal, but lets the traffic of other clusters pass meanwhile. */
  async close(): Promise<void> {
    for (const chunks of this.#writeMessages()) if (chunks % chunksPerTurn === 0) await nextTurn();
  }

  [Symbol.dispose](): void {
    Array.from(this.#writeMessages());
  }

  /** Yields the number of chunks that it has parsed, after each. */
  *#writeMessages(): Generator<number> {
    this.#isClosed = true;
    using spool = this.#spool;
    using draft = this.#draft;
    if (spool.end === undefined && draft?.publish() === true) return;
    using file = new MessageFile(this.#path);
    const record = new MessageRecord((line) => file.append(line));
    const read = this.#readerInto(record);
    let [lastNs, chunks] = [0, 0];
    for (const chunk of spool.read()) {
      read(chunk);
      lastNs = chunk.time;
      yield ++chunks;
    }
    if (spool.end !== undefined) record.gap(lastNs, spool.end);
  }

  /** Returns a parser for the chunks of all connections. */
  #readerInto(record: MessageRecord): Reader {
    // Each parser needs its own copies, in which it notes the last heartbeat.
    const links = new Map(Object.values(this.#nodeLinks).map((link) => [link, { ...link }]));
    const protocol = this.#newProtocol();
    const readerOn =
      protocol === undefined
        ? etcdReaders(this.#voters, record, [...links.values()])
        : requestResponseReaders(protocol, record);
    const readers: Reader[] = [];
    return (chunk) => {
      const ends = this.#connections[chunk.connection];
      const link = ends && links.get(ends);
      if (link === undefined) return;
      try {
        (readers[chunk.connection] ??= readerOn(link))(chunk);
      } catch (error) {
        // After invalid bytes, the rest of the connection cannot be parsed.
        readers[chunk.connection] = () => undefined;
        record.gap(chunk.time, `between ${link.from} and ${link.to}: ${messageOf(error)}`);
      }
    };
  }

  #timeNs(): number {
    return Number(process.hrtime.bigint() - this.#beganNs);
  }
}
