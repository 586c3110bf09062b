/**
 * RPCs between nodes (docs/rpc.md), as JSON lines over TCP. You need not change this file. node.ts shows how
 * to use it.
 */
import { connect, createServer, type Socket } from 'node:net';

/** An RPC fails if its response takes longer. */
const responseTimeoutMs = 500;
const redialMs = 50;

/** A log entry. You choose the command; a leader's first entry may be a no-op without one. */
export interface Entry {
  readonly term: number;
  readonly command: unknown;
}

/** The RPCs of Figure 2. `Peer.call` fills in `from`. */
export interface Calls {
  readonly RequestVote: {
    readonly request: {
      readonly from: string;
      readonly term: number;
      readonly lastLogIndex: number;
      readonly lastLogTerm: number;
    };
    readonly response: { readonly term: number; readonly voteGranted: boolean };
  };
  readonly AppendEntries: {
    readonly request: {
      readonly from: string;
      readonly term: number;
      readonly prevLogIndex: number;
      readonly prevLogTerm: number;
      readonly entries: readonly Entry[];
      readonly leaderCommit: number;
    };
    readonly response: {
      readonly term: number;
      readonly success: boolean;
      /** The match index, if it differs from the last index of the request. */
      readonly matchIndex?: number;
      /** An optional extension: after a rejection, the index from which the leader should resend. */
      readonly nextIndex?: number;
    };
  };
}

interface Address {
  readonly host: string;
  readonly port: number;
}

/** The RPC client for one other node. */
export class Peer {
  readonly #me: string;
  readonly #address: Address;
  readonly #waiting = new Map<unknown, (response: unknown) => void>();
  #socket: Socket | null = null;
  #lastId = 0;

  constructor(me: string, address: Address) {
    this.#me = me;
    this.#address = address;
  }

  /** Sends a request and resolves with its response, or with null on a timeout or connection error. */
  call<Type extends keyof Calls>(
    type: Type,
    request: Omit<Calls[Type]['request'], 'from'>,
  ): Promise<Calls[Type]['response'] | null> {
    const id = (this.#lastId += 1);
    const socket = (this.#socket ??= this.#dial());
    return new Promise((resolve) => {
      const timer = setTimeout(() => socket.destroy(), responseTimeoutMs);
      this.#waiting.set(id, (response) => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        resolve(response as Calls[Type]['response'] | null);
      });
      socket.write(`${JSON.stringify({ type, id, from: this.#me, ...request })}\n`);
    });
  }

  #dial(): Socket {
    const socket = connect({ ...this.#address, noDelay: true });
    readLines(socket, (response) => this.#waiting.get(response.re)?.(response));
    socket.on('close', () => {
      setTimeout(() => {
        this.#socket = null; // the next call dials again
        for (const settle of this.#waiting.values()) settle(null);
      }, redialMs);
    });
    return socket;
  }
}

/** Serves incoming RPCs. The function for each type takes the request, and returns the response. */
export function serveCalls(
  address: Address,
  functions: { readonly [Type in keyof Calls]: (request: Calls[Type]['request']) => Calls[Type]['response'] },
): void {
  const byType = new Map(Object.entries(functions)) as Map<unknown, (request: object) => object>;
  createServer({ noDelay: true }, (socket) => {
    readLines(socket, (request) => {
      const response = byType.get(request.type)?.(request);
      if (response !== undefined) socket.write(`${JSON.stringify({ re: request.id, ...response })}\n`);
    });
  }).listen(address);
}

/**
 * Parses JSON lines, splitting only at \n. `node:readline` would also split at U+2028, which JSON does not
 * escape.
 */
function readLines(socket: Socket, take: (line: Readonly<Record<string, unknown>>) => void): void {
  let rest = '';
  socket.on('error', () => undefined); // a 'close' event follows
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    for (const text of lines) {
      let line: Readonly<Record<string, unknown>>;
      try {
        line = JSON.parse(text) as typeof line;
      } catch {
        socket.destroy();
        return;
      }
      take(line);
    }
  });
}
