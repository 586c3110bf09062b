import type { Socket } from 'node:net';
import { Ear } from './messages/ear.ts';
import { InOrderEar } from './messages/in-order-ear.ts';
import { LetterEar } from './messages/letter-ear.ts';
import type { EarOptions } from './messages/striking-ear.ts';
import type { HeardConnection } from './messages/wiretap.ts';
import { ToxicChain } from './toxic-chain.ts';
import type { Stream, Toxic } from './toxic.ts';

/** A client's connection joined with the one that was dialled for it. */
export class Connection {
  readonly #sockets: readonly Socket[];
  readonly #chains: Readonly<Record<Stream, ToxicChain>>;

  /**
   * @param heard records the messages, if the connection is between nodes
   * @param whenGone is called once both sockets are closed.
   */
  constructor(
    client: Socket,
    upstream: Socket,
    toxics: readonly Toxic[],
    heard: HeardConnection | undefined,
    whenGone: () => void,
  ) {
    this.#sockets = [client, upstream];
    const reset = (): void => this.end((socket) => socket.resetAndDestroy());
    const earFor = (side: EarOptions['side']) =>
      heard &&
      ((place: Omit<EarOptions, 'connection' | 'side'>) => {
        const options = { ...place, connection: heard, side };
        const { wire } = heard;
        if (wire === undefined) return new LetterEar(options);
        return wire.answersInOrder ? new InOrderEar(options, wire) : new Ear(options);
      });
    this.#chains = {
      upstream: new ToxicChain(client, upstream, reset, earFor('request')),
      downstream: new ToxicChain(upstream, client, reset, earFor('answer')),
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

  chain({ stream }: Toxic): ToxicChain {
    return this.#chains[stream];
  }

  /** Ends both sides at once; bytes under way are lost. */
  end(how: (socket: Socket) => void = (socket) => void socket.destroy()): void {
    this.#dispose();
    this.#sockets.forEach(how);
  }

  #dispose(): void {
    this.#chains.upstream.dispose();
    this.#chains.downstream.dispose();
  }
}
