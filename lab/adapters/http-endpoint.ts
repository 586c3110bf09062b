import type { Socket } from 'node:net';
// Not the globals: a request must still time out if the user's test installs fake timers.
import { clearTimeout, setTimeout } from 'node:timers';
import { buildConnector, Pool, type Dispatcher } from 'undici';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointErrorCode,
  type EndpointRequest,
  type TlsOptions,
} from './endpoint.ts';
import { ExchangeLog } from './transcript.ts';

/** The maximum number of connections to one node. Further requests wait for a free connection. */
const connectionsMax = 256;
/** The size limit for a response body. A larger body fails the request; no correct node sends one. */
const responseBytesMax = 1024 * 1024;

/** undici's types omit that its connector returns the socket. */
type Connect = (...args: Parameters<buildConnector.connector>) => Socket;

/** Opens a connection by another route than the origin's address. Resolves with undefined if that route is gone. */
export type Dial = () => Promise<Socket | undefined>;

function connectorFor(tls: TlsOptions | undefined): Connect {
  // The lab dials a proxy on loopback, whose address is in no node's certificate.
  const trust = tls && {
    ...tls,
    rejectUnauthorized: tls.ca !== undefined,
    // The authority may be an intermediate one.
    allowPartialTrustChain: true,
    checkServerIdentity: () => undefined,
  };
  return buildConnector({ timeout: 0, allowH2: false, ...trust }) as Connect;
}

/** @param open connects to the origin, and starts TLS on a dialled socket */
function dialling(dial: Dial, open: buildConnector.connector): buildConnector.connector {
  return (options, callback) => {
    dial().then(
      (socket) => {
        if (socket === undefined) open(options, callback);
        else if (options.protocol === 'https:') open({ ...options, httpSocket: socket }, callback);
        else callback(null, socket);
      },
      (error: unknown) => callback(error as Error, null),
    );
  };
}

/**
 * HTTP/1.1 over a pool of keep-alive connections. Each request is sent at most once: undici's pool does not
 * resend while pipelining is off, and undici's retry interceptor is not used.
 */
export class HttpEndpoint implements Endpoint, AsyncDisposable {
  readonly #pool: Pool;
  /** The pool does not end its connection attempts. One to a removed container would last two minutes. */
  readonly #connecting = new Set<Socket>();
  /** Some servers reject a request whose `Host` differs from the name in the handshake. */
  readonly #host: string | undefined;
  readonly origin: string;

  /** @param origin a URL without a path, such as `http://127.0.0.1:8080` */
  constructor(origin: string, tls?: TlsOptions, dial?: Dial) {
    const connect = connectorFor(tls);
    const open: buildConnector.connector = (options, callback) => {
      const socket = connect(options, (...result) => {
        this.#connecting.delete(socket);
        callback(...result);
      });
      this.#connecting.add(socket);
    };
    this.origin = tls === undefined ? origin : origin.replace(/^http:/, 'https:');
    this.#host = tls?.servername;
    this.#pool = new Pool(this.origin, {
      connect: dial === undefined ? open : dialling(dial, open),
      connections: connectionsMax,
      pipelining: 1,
      allowH2: false,
      // Turn off undici's timeouts. `Call` applies a single timeout to the whole request and response.
      headersTimeout: 0,
      bodyTimeout: 0,
    });
  }

  /** Rejects with an `EndpointError` if no complete response arrives. */
  send(request: EndpointRequest): Promise<EndpointResponse> {
    const { method, path, headers, body = null, timeoutMs } = request;
    const call = new Call(`${method} ${this.origin}${path}`, timeoutMs);
    ExchangeLog.current?.add(`${method} ${path} ${body ?? ''}`, call.response.promise);
    const hasHost = Object.keys(headers ?? {}).some((name) => name.toLowerCase() === 'host');
    const host = hasHost || this.#host === undefined ? {} : { host: this.#host };
    try {
      this.#pool.dispatch({ method, path, headers: { ...host, ...headers }, body }, call);
    } catch (error) {
      // If undici refuses the request (a line break in the path, a closed pool), it was definitely not sent.
      call.onResponseError(undefined, error instanceof Error ? error : new Error(String(error)));
    }
    return call.response.promise;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool.destroy();
    for (const socket of this.#connecting) socket.destroy();
  }
}

/** One request in flight. It ends with a response, an error or a timeout, whichever comes first. */
class Call implements Dispatcher.DispatchHandler {
  readonly response = Promise.withResolvers<EndpointResponse>();
  readonly #label: string;
  readonly #timer: NodeJS.Timeout;
  readonly #chunks: Buffer[] = [];
  /** Set just before the request's first byte is written. While it is undefined, nothing has been sent. */
  #controller: Dispatcher.DispatchController | undefined;
  #status = 0;
  #headers: Record<string, string> = {};
  #responseBytes = 0;
  #hasFailed = false;

  constructor(label: string, timeoutMs: number) {
    this.#label = label;
    this.#timer = setTimeout(() => {
      if (this.#controller === undefined) this.#fail('not-sent', `no connection within ${timeoutMs} ms`);
      else this.#giveUp('timeout', `no complete response within ${timeoutMs} ms`);
    }, timeoutMs);
  }

  /** undici calls this when it has a connection, right before it writes the first byte. */
  onRequestStart(controller: Dispatcher.DispatchController): void {
    if (this.#hasFailed) controller.abort(new Error('the request timed out before it was sent'));
    else this.#controller = controller;
  }

  onResponseStart(
    _controller: Dispatcher.DispatchController,
    status: number,
    headers: Readonly<Record<string, string | string[] | undefined>>,
  ): void {
    this.#status = status;
    this.#headers = Object.fromEntries(
      Object.entries(headers).map(([name, value]) => [
        name.toLowerCase(),
        Array.isArray(value) ? value.join(', ') : (value ?? ''),
      ]),
    );
  }

  onResponseData(_controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#responseBytes += chunk.length;
    if (this.#responseBytes <= responseBytesMax) this.#chunks.push(chunk);
    else this.#giveUp('closed', `the response is longer than ${responseBytesMax} bytes`);
  }

  onResponseEnd(): void {
    clearTimeout(this.#timer);
    const body = Buffer.concat(this.#chunks).toString('utf8');
    this.response.resolve({ status: this.#status, headers: this.#headers, body });
  }

  onResponseError(_controller: unknown, error: Error): void {
    if (this.#controller === undefined) this.#fail('not-sent', `no connection (${reasonOf(error)})`);
    else this.#fail('closed', `the connection was closed (${reasonOf(error)})`);
  }

  #giveUp(code: EndpointErrorCode, problem: string): void {
    this.#fail(code, problem);
    this.#controller?.abort(new Error(problem));
  }

  #fail(code: EndpointErrorCode, problem: string): void {
    this.#hasFailed = true;
    clearTimeout(this.#timer);
    this.response.reject(new EndpointError(code, `${this.#label}: ${problem}`));
  }
}

function reasonOf(error: Error): string {
  // Node's own advice, which follows a semicolon, is about the system's authorities.
  if ('code' in error && /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/.test(String(error.code)))
    return `${error.message.replace(/;.*/, '')}; the adapter's "ca" must have signed the node's certificate`;
  return error.message === '' && 'code' in error ? String(error.code) : error.message;
}
