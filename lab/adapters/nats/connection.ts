/**
 * A minimal NATS client for request and reply. The official clients reconnect and resend automatically, which
 * makes it impossible to know whether a request was sent.
 * https://docs.nats.io/reference/reference-protocols/nats-protocol
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

export interface NatsReply {
  /** 503 if no server subscribes to the subject. Undefined for a normal response. */
  readonly status: number | undefined;
  readonly json: unknown;
}

const crlf = '\r\n';
const hello = {
  verbose: false,
  pedantic: false,
  headers: true,
  no_responders: true,
  lang: 'js',
  protocol: 1,
};

export class NatsConnection {
  readonly #socket: Socket;
  /**
   * The prefix of this connection's reply subjects. It must be unique, because NATS delivers a response to
   * every subscriber of the reply subject.
   */
  readonly #inbox = `_INBOX.${randomUUID()}`;
  readonly #waiting = new Map<string, PromiseWithResolvers<NatsReply>>();
  #received = Buffer.alloc(0);
  #requests = 0;

  private constructor(socket: Socket) {
    this.#socket = socket;
    // An open connection must not keep the process alive.
    socket.unref().setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    socket.on('error', () => undefined);
    socket.on('close', () => {
      for (const { reject } of this.#waiting.values()) reject(new Error('the connection was closed'));
      this.#waiting.clear();
    });
    socket.write(`CONNECT ${JSON.stringify(hello)}${crlf}SUB ${this.#inbox}.* 1${crlf}`);
  }

  /** Connects and waits for the server's greeting. Rejects on timeout. */
  static async open(address: string, timeoutMs: number): Promise<NatsConnection> {
    const [host = '', port] = address.split(':');
    const socket = connect(Number(port), host);
    try {
      const signal = AbortSignal.timeout(timeoutMs);
      await once(socket, 'data', { signal });
      return new NatsConnection(socket);
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** Sends a request and returns the reply. Rejects if the connection closes or the request times out. */
  async request(
    subject: string,
    payload: string,
    timeoutMs: number,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<NatsReply> {
    this.#requests += 1;
    const reply = `${this.#inbox}.${this.#requests}`;
    const response = Promise.withResolvers<NatsReply>();
    this.#waiting.set(reply, response);
    const timer = setTimeout(
      () => response.reject(new Error(`the request to ${subject} timed out`)),
      timeoutMs,
    );
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}${crlf}`);
    const head = `NATS/1.0${crlf}${lines.join('')}${crlf}`;
    const body = Buffer.from(payload);
    this.#socket.write(`HPUB ${subject} ${reply} ${head.length} ${head.length + body.length}${crlf}${head}`);
    this.#socket.write(Buffer.concat([body, Buffer.from(crlf)]));
    try {
      return await response.promise;
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(reply);
    }
  }

  #take(chunk: Buffer): void {
    this.#received = Buffer.concat([this.#received, chunk]);
    for (;;) {
      const end = this.#received.indexOf(crlf);
      if (end < 0) return;
      const [verb = '', subject = '', ...rest] = this.#received.toString('latin1', 0, end).split(' ');
      const from = end + crlf.length;
      if (verb === 'MSG' || verb === 'HMSG') {
        const to = from + Number(rest.at(-1));
        if (this.#received.length < to + crlf.length) return;
        const bodyFrom = verb === 'HMSG' ? from + Number(rest.at(-2)) : from;
        const status = /^NATS\/1\.0 (\d+)/.exec(this.#received.toString('latin1', from, bodyFrom))?.[1];
        const body = this.#received.toString('utf8', bodyFrom, to);
        this.#waiting.get(subject)?.resolve({
          status: status === undefined ? undefined : Number(status),
          json: body === '' ? undefined : JSON.parse(body),
        });
        this.#received = this.#received.subarray(to + crlf.length);
        continue;
      }
      if (verb === 'PING') this.#socket.write(`PONG${crlf}`);
      this.#received = this.#received.subarray(from);
    }
  }
}
