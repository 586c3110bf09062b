import { createServer, type Server, type Socket } from 'node:net';
import * as z from 'zod';
import { addressOf } from '../../support/address.ts';
import type { Gate } from './connection-hold.ts';
import { Connection } from './connection.ts';
import type { MessageCapture } from './messages/message-capture.ts';
import type { Sockets } from './sockets.ts';
import type { Stream, Toxic } from './toxic.ts';

/** Connections to one proxy beyond this number are closed immediately. */
const connectionsMax = 4096;

const address = z.string().regex(/^[\w.-]+:\d{1,5}$/, 'expected host:port');
export const proxySchema = z.object({
  name: z.string().min(1),
  listen: address,
  upstream: address,
  enabled: z.boolean().default(true),
});
export type ProxySettings = z.infer<typeof proxySchema>;

/**
 * Forwards connections from one listening address to one upstream address, and applies toxics (Toxiproxy's
 * term for network faults) to them. A disabled proxy does not listen.
 */
export class Proxy {
  readonly name: string;
  readonly toxics = new Map<string, Toxic>();
  readonly #upstream: string;
  readonly #sockets: Sockets;
  readonly #onChunk: (stream: Stream, bytes: number) => void;
  readonly #messageCapture: MessageCapture | undefined;
  readonly #connections = new Set<Connection>();
  readonly #dialling = new Set<Socket>();
  #listen: string;
  #server: Server | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  /**
   * @param onChunk takes the size of each chunk that the proxy reads
   * @param messageCapture captures the messages between nodes
   */
  constructor(
    { name, listen, upstream }: ProxySettings,
    sockets: Sockets,
    onChunk: (stream: Stream, bytes: number) => void,
    messageCapture?: MessageCapture,
  ) {
    this.name = name;
    this.#listen = listen;
    this.#upstream = upstream;
    this.#sockets = sockets;
    this.#onChunk = onChunk;
    this.#messageCapture = messageCapture;
  }

  /** Starts or stops listening. Concurrent calls are applied in order. */
  enable(enabled: boolean): Promise<void> {
    const change = this.#turn.then(() => (enabled ? this.#start() : this.#stop()));
    this.#turn = change.catch(() => undefined);
    return change;
  }

  addToxic(toxic: Toxic): void {
    this.toxics.set(toxic.name, toxic);
    for (const connection of this.#connections) connection.chain(toxic).add(toxic);
  }

  updateToxic(toxic: Toxic, attributes: object): void {
    Object.assign(toxic.attributes, attributes);
    for (const connection of this.#connections) connection.chain(toxic).update(toxic);
  }

  removeToxic(toxic: Toxic): void {
    this.toxics.delete(toxic.name);
    for (const connection of this.#connections) connection.chain(toxic).remove(toxic);
  }

  /** Returns the gates of the connections that are open now. */
  gates(stream: Stream): Gate[] {
    return [...this.#connections].map((connection) => connection.chain({ stream }).gate);
  }

  toJSON() {
    return {
      name: this.name,
      listen: this.#listen,
      upstream: this.#upstream,
      enabled: this.#server !== undefined,
      toxics: [...this.toxics.values()],
    };
  }

  async #start(): Promise<void> {
    if (this.#server !== undefined) return;
    // Allow half-open sockets. If one side closes while a toxic still delays some bytes, the other side must
    // receive those bytes before the close.
    const server = createServer(
      { allowHalfOpen: true, pauseOnConnect: true, noDelay: true },
      (client) => void this.#accept(client),
    );
    server.maxConnections = connectionsMax;
    await this.#sockets.listen(server, this.#listen);
    // An error in accepting, such as too many open files, must not affect existing connections.
    server.on('error', () => undefined);
    this.#listen = addressOf(server);
    this.#server = server;
  }

  /**
   * Stops listening and drops all connections. It does not wait for the connections to close, because a stuck
   * connection may never do so.
   */
  #stop(): void {
    this.#server?.close();
    this.#server = undefined;
    for (const socket of this.#dialling) socket.destroy();
    for (const connection of this.#connections) connection.end();
  }

  /**
   * Connects a new client to the upstream. Clients are connected concurrently, so a hanging attempt blocks no
   * others.
   */
  async #accept(client: Socket): Promise<void> {
    this.#dialling.add(client.on('error', () => undefined));
    const upstream = await this.#sockets.dial(this.#upstream).catch(() => undefined);
    this.#dialling.delete(client);
    if (upstream === undefined || client.destroyed) {
      for (const socket of [client, upstream]) socket?.destroy();
      return;
    }
    client.on('data', (bytes) => this.#onChunk('upstream', bytes.length));
    upstream.on('data', (bytes) => this.#onChunk('downstream', bytes.length)).resume();
    const tap = this.#messageCapture?.connection(this.name, this.#upstream);
    const connection = new Connection(client, upstream, [...this.toxics.values()], tap, () =>
      this.#connections.delete(connection),
    );
    this.#connections.add(connection);
  }
}
