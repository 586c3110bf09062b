import type { ConnectionHold } from './connection-hold.ts';
import type { MessageCapture } from './messages/message-capture.ts';
import { Proxy, type ProxySettings } from './proxy.ts';
import { ownSockets, type Sockets } from './sockets.ts';
import type { Stream, Traffic } from './toxic.ts';
import type { ChunkListener } from './traffic-watch.ts';

/**
 * An API error. As in Toxiproxy, the response has the HTTP status `status`, and a JSON body with the fields
 * `error` (the message) and `status`.
 */
export class ApiError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export class ProxyCollection {
  readonly proxies = new Map<string, Proxy>();
  /**
   * The byte counters by proxy name. They are kept when a proxy is removed, so a recreated proxy continues
   * counting.
   */
  readonly traffic = new Map<string, Traffic>();
  /**
   * The message capture, if enabled. Set it before creating proxies, because existing proxies do not pick it
   * up.
   */
  messageCapture: MessageCapture | undefined;
  readonly #closed = Promise.withResolvers<undefined>();
  readonly closed = this.#closed.promise;
  readonly holds = new Map<string, ConnectionHold>();
  readonly chunkListeners = new Set<ChunkListener>();
  readonly #sockets: Sockets;

  constructor(sockets = ownSockets) {
    this.#sockets = sockets;
  }

  get(name: string): Proxy {
    const proxy = this.proxies.get(name);
    if (proxy === undefined) throw new ApiError(404, 'proxy not found');
    return proxy;
  }

  /** Creates a proxy. If it cannot listen on its address, rejects and leaves the collection unchanged. */
  async add(settings: ProxySettings): Promise<Proxy> {
    const { name, enabled } = settings;
    if (this.proxies.has(name)) throw new ApiError(409, 'proxy already exists');
    const traffic = this.traffic.get(name) ?? { upstream: 0, downstream: 0 };
    const onChunk = (stream: Stream, bytes: number): void => {
      traffic[stream] += bytes;
      for (const listener of this.chunkListeners) listener({ proxy: name, stream }, bytes);
    };
    const proxy = new Proxy(settings, this.#sockets, onChunk, this.messageCapture);
    this.proxies.set(name, proxy);
    this.traffic.set(name, traffic);
    try {
      await proxy.enable(enabled);
    } catch (error) {
      this.proxies.delete(name);
      throw error;
    }
    return proxy;
  }

  /** Removes all proxies, and writes the captured messages. */
  async close(): Promise<void> {
    await Promise.all([...this.proxies.keys()].map((name) => this.remove(name)));
    this.#closed.resolve(undefined);
    await this.messageCapture?.close();
  }

  async remove(name: string): Promise<void> {
    const proxy = this.get(name);
    this.proxies.delete(name);
    await proxy.enable(false);
  }
}
