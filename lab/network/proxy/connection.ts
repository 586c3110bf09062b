import type { Socket } from 'node:net';
import { LineInterceptor } from './messages/line-interceptor.ts';
import { InOrderInterceptor } from './messages/in-order-interceptor.ts';
import { EtcdInterceptor } from './messages/etcd-interceptor.ts';
import type { InterceptorOptions } from './messages/interceptor.ts';
import type { CapturedConnection } from './messages/message-capture.ts';
import { ToxicChain } from './toxic-chain.ts';
import type { Stream, Toxic } from './toxic.ts';

/** One connection through the proxy: the socket from the client, and the socket to the upstream server. */
export class Connection {
  readonly #sockets: readonly Socket[];
  readonly #chains: Readonly<Record<Stream, ToxicChain>>;

  /**
   * @param captured captures the messages, if the connection is between nodes
   * @param whenGone called once both sockets are closed
   */
  constructor(
    client: Socket,
    upstream: Socket,
    toxics: readonly Toxic[],
    captured: CapturedConnection | undefined,
    whenGone: () => void,
  ) {
    this.#sockets = [client, upstream];
    // libuv refuses to reset a socket during its shutdown. Node.js would then leave it open, and discard all its bytes.
    const reset = (): void =>
      this.end((socket) => (socket.writable ? socket.resetAndDestroy() : socket.destroy()));
    const interceptorFor = (side: InterceptorOptions['side']) =>
      captured &&
      ((place: Omit<InterceptorOptions, 'connection' | 'side'>) => {
        const options = { ...place, connection: captured, side };
        const { protocol } = captured;
        if (protocol === undefined) return new EtcdInterceptor(options);
        return protocol.respondsInOrder
          ? new InOrderInterceptor(options, protocol)
          : new LineInterceptor(options);
      });
    this.#chains = {
      upstream: new ToxicChain(client, upstream, reset, interceptorFor('request')),
      downstream: new ToxicChain(upstream, client, reset, interceptorFor('response')),
    };
    for (const toxic of toxics) this.chain(toxic).add(toxic);
    for (const socket of this.#sockets)
      socket.once('close', () => {
        if (!this.#sockets.every(({ closed }) => closed)) return;
        this.#dispose();
        whenGone();
      });
    client.resume();
  }

  chain({ stream }: Pick<Toxic, 'stream'>): ToxicChain {
    return this.#chains[stream];
  }

  /** Closes both sides immediately. Bytes in flight are lost. */
  end(how: (socket: Socket) => void = (socket) => void socket.destroy()): void {
    this.#dispose();
    this.#sockets.forEach(how);
  }

  #dispose(): void {
    this.#chains.upstream.dispose();
    this.#chains.downstream.dispose();
  }
}
