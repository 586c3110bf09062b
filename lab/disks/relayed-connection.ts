import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

export type RelayCommand = (kind: 'data' | 'end' | 'reset', bytes?: Buffer) => void;

/** One of a stepped node's TCP connections, seen from its other end. After a reset, nothing happens on it. */
export class RelayedConnection {
  onData: ((bytes: Buffer) => void) | undefined;
  /** The node will write no more. */
  onEnd: (() => void) | undefined;
  /** The node has refused or reset the connection, or has exited. */
  onReset: (() => void) | undefined;
  readonly #command: RelayCommand;

  constructor(command: RelayCommand) {
    this.#command = command;
  }

  write(bytes: Buffer): void {
    this.#command('data', bytes);
  }

  end(): void {
    this.#command('end');
  }

  reset(): void {
    this.#command('reset');
  }

  /** Returns as much of a socket as an HTTP client needs. */
  asSocket(afterWrite: () => void): Socket {
    const stream = new Duplex({
      allowHalfOpen: false,
      read: () => undefined,
      writev: (chunks: readonly { chunk: Buffer }[], done) => {
        this.write(Buffer.concat(chunks.map(({ chunk }) => chunk)));
        afterWrite();
        done();
      },
      destroy: (error, done) => {
        this.reset();
        done(error);
      },
    });
    this.onData = (bytes) => stream.push(bytes);
    // A response that is complete still counts, so even a reset waits behind the bytes.
    this.onEnd = this.onReset = () => stream.push(null);
    return stream as Socket;
  }
}
