import { connect, isIP, type Socket } from 'node:net';
// Not the globals: a request must still time out if the user's test installs fake timers.
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { connect as connectTls } from 'node:tls';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointErrorCode,
  type EndpointRequest,
  type TlsOptions,
} from './endpoint.ts';
import { HttpConnection, requestBytes, type ResponseListener } from './http-connection.ts';
import { ExchangeLog } from './transcript.ts';

/** The maximum number of connections to one node. Further requests wait for a free connection. */
const connectionsMax = 256;
/** How often expired connections are closed. A server with few threads keeps one busy for each. */
const sweepIntervalMs = 1_000;

/** Opens a connection by another route than the origin's address. Without a socket, that address is used. */
export type Dial = () => Promise<Socket | undefined>;

interface HttpSettings {
  readonly dial?: Dial | undefined;
  /** False for a server that is no node, whose requests do not belong in an `ExchangeLog`. */
  readonly isLogged?: boolean;
}

/** One request. It ends with a response, an error or a timeout, whichever comes first. */
interface Call {
  readonly request: EndpointRequest;
  readonly bytes: Buffer;
  readonly response: PromiseWithResolvers<EndpointResponse>;
  readonly timer: NodeJS.Timeout;
  /** Set just before the request's first byte is written. While it is undefined, nothing has been sent. */
  connection: HttpConnection | undefined;
  hasFailed: boolean;
}

/** HTTP/1.1 over a pool of keep-alive connections. Each request is sent at most once. */
export class HttpEndpoint implements Endpoint, AsyncDisposable {
  readonly origin: string;
  readonly #url: URL;
  readonly #tls: TlsOptions | undefined;
  readonly #dial: Dial | undefined;
  readonly #isLogged: boolean;
  /** Includes those that are still connecting. An attempt to reach a removed container would last two minutes. */
  readonly #sockets = new Set<Socket>();
  /** The most recently used one is last, and is taken first, so that the others can expire. */
  #idle: { readonly connection: HttpConnection; readonly untilMs: number }[] = [];
  readonly #waiting = new Set<Call>();
  #connections = 0;
  #sweep: NodeJS.Timeout | undefined;
  /** Whether the server has responded twice on one connection. Some close each one without announcing it. */
  #keepsConnections = false;
  #isDisposed = false;

  /** @param origin a URL without a path, such as `http://127.0.0.1:8080` */
  constructor(origin: string, tls?: TlsOptions, { dial, isLogged = true }: HttpSettings = {}) {
    this.origin = tls === undefined ? origin : origin.replace(/^http:/, 'https:');
    this.#url = new URL(this.origin);
    this.#tls = tls;
    this.#dial = dial;
    this.#isLogged = isLogged;
  }

  /** Rejects with an `EndpointError` if no complete response arrives. */
  send(request: EndpointRequest): Promise<EndpointResponse> {
    const response = Promise.withResolvers<EndpointResponse>();
    if (this.#isLogged)
      ExchangeLog.current?.add(`${request.method} ${request.path} ${request.body ?? ''}`, response.promise);
    try {
      // Some servers reject a request whose `Host` differs from the name in the handshake.
      const bytes = requestBytes(request, this.#tls?.servername ?? this.#url.host);
      const timer = setTimeout(() => this.#timeOut(call), request.timeoutMs);
      const call: Call = { request, bytes, response, timer, connection: undefined, hasFailed: false };
      this.#dispatch(call);
    } catch (error) {
      response.reject(
        new EndpointError('not-sent', this.#describe(request, `no connection (${reasonOf(error)})`)),
      );
    }
    return response.promise;
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    clearTimeout(this.#sweep);
    for (const call of this.#waiting) this.#dispatch(call);
    for (const socket of this.#sockets) socket.destroy();
    return Promise.resolve();
  }

  #dispatch(call: Call): void {
    this.#waiting.delete(call);
    const idle = this.#takeIdle();
    if (this.#isDisposed) this.#fail(call, 'not-sent', 'no connection (the endpoint is closed)');
    else if (idle !== undefined) this.#write(call, idle);
    else if (this.#connections >= connectionsMax) this.#waiting.add(call);
    else this.#writeOnNew(call);
  }

  #takeIdle(): HttpConnection | undefined {
    for (let idle = this.#idle.pop(); idle !== undefined; idle = this.#idle.pop()) {
      if (idle.connection.isOpen && performance.now() < idle.untilMs) return idle.connection;
      idle.connection.close();
    }
    return undefined;
  }

  #writeOnNew(call: Call): void {
    this.#connections += 1;
    this.#connect(call.request).then(
      (connection) => (call.hasFailed ? connection.close() : this.#write(call, connection)),
      (error: unknown) => this.#fail(call, 'not-sent', `no connection (${reasonOf(error)})`),
    );
  }

  #write(call: Call, connection: HttpConnection): void {
    const listener: ResponseListener = {
      onResponse: (response, reusableMs) => {
        clearTimeout(call.timer);
        this.#keepsConnections ||= connection.responses > 1;
        if (reusableMs > 0 && this.#keepsConnections) this.#keep(connection, reusableMs);
        else if (reusableMs > 0) setImmediate(() => this.#keep(connection, reusableMs));
        call.response.resolve(response);
      },
      onError: (error) => this.#fail(call, 'closed', `the connection was closed (${reasonOf(error)})`),
    };
    call.connection = connection;
    connection.send(call.request, call.bytes, listener);
  }

  #keep(connection: HttpConnection, reusableMs: number): void {
    this.#idle.push({ connection, untilMs: performance.now() + reusableMs });
    this.#sweep ??= setTimeout(() => this.#closeExpired(), sweepIntervalMs).unref();
    this.#dispatchWaiting();
  }

  #closeExpired(): void {
    for (const { connection, untilMs } of this.#idle) if (performance.now() >= untilMs) connection.close();
    this.#idle = this.#idle.filter(({ connection }) => connection.isOpen);
    if (this.#idle.length > 0) this.#sweep?.refresh();
    else this.#sweep = undefined;
  }

  #dispatchWaiting(): void {
    const [oldest] = this.#waiting;
    if (oldest !== undefined) this.#dispatch(oldest);
  }

  async #connect(request: EndpointRequest): Promise<HttpConnection> {
    const release = (): void => {
      this.#connections -= 1;
      this.#dispatchWaiting();
    };
    let socket: Socket;
    try {
      socket = this.#open(request, await this.#dial?.());
    } catch (error) {
      release();
      throw error;
    }
    this.#sockets.add(socket);
    if (this.#isDisposed) socket.destroy();
    return new Promise((resolve, reject) => {
      const onReady = (): void => resolve(new HttpConnection(socket));
      socket.on('error', reject).once('close', () => {
        this.#sockets.delete(socket);
        release();
        reject(new Error('other side closed'));
      });
      if (this.#tls !== undefined) socket.once('secureConnect', onReady);
      else if (socket.connecting) socket.once('connect', onReady);
      else if (!socket.destroyed) onReady();
    });
  }

  #open({ headers = {} }: EndpointRequest, dialled: Socket | undefined): Socket {
    const { hostname, port } = this.#url;
    const host = hostname.replace(/^\[(.*)\]$/, '$1');
    if (this.#tls === undefined) return dialled ?? connect({ host, port: Number(port || 80), noDelay: true });
    const named = Object.entries(headers).find(([name]) => name.toLowerCase() === 'host')?.[1];
    const servername = named?.replace(/:\d+$/, '') ?? this.#tls.servername ?? host;
    return connectTls({
      ...this.#tls,
      host,
      port: Number(port || 443),
      socket: dialled,
      servername: isIP(servername) === 0 ? servername : undefined,
      ALPNProtocols: ['http/1.1'],
      rejectUnauthorized: this.#tls.ca !== undefined,
      // The authority may be an intermediate one.
      allowPartialTrustChain: true,
      // The lab dials a proxy on loopback, whose address is in no node's certificate.
      checkServerIdentity: () => undefined,
    }).setNoDelay();
  }

  #timeOut(call: Call): void {
    const { request, connection } = call;
    if (connection === undefined)
      this.#fail(call, 'not-sent', `no connection within ${request.timeoutMs} ms`, true);
    else this.#fail(call, 'timeout', `no complete response within ${request.timeoutMs} ms`, true);
    // The late response may still arrive on the connection.
    connection?.close();
  }

  #fail(call: Call, code: EndpointErrorCode, problem: string, isLate = false): void {
    if (call.hasFailed) return;
    call.hasFailed = true;
    clearTimeout(call.timer);
    this.#waiting.delete(call);
    call.response.reject(new EndpointError(code, this.#describe(call.request, problem), isLate));
  }

  #describe({ method, path }: EndpointRequest, problem: string): string {
    return `${method} ${this.origin}${path}: ${problem}`;
  }
}

function reasonOf(error: unknown): string {
  const { code = '', message } = error as NodeJS.ErrnoException;
  // Node's own advice, which follows a semicolon, is about the system's authorities.
  if (/SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/.test(code))
    return `${message.replace(/;.*/, '')}; the adapter's "ca" must have signed the node's certificate`;
  return message === '' ? code : message;
}
