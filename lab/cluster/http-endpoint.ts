import { Pool, type Dispatcher } from 'undici';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointErrorCode,
  type EndpointRequest,
} from './adapters/endpoint.ts';

/** Connections that one endpoint keeps to its node; requests beyond them wait for one to become free. */
const connectionsMax = 256;
/** A longer answer is given up: no contract call has one. */
const answerBytesMax = 1024 * 1024;

/**
 * HTTP/1.1 over a pool of connections that are kept alive. undici's pool sends a request once, as long as
 * nothing is pipelined. Its interceptor for retries is not used.
 */
export class HttpEndpoint implements Endpoint, AsyncDisposable {
  readonly #pool: Pool;
  readonly origin: string;

  /** @param origin an address without a path: `http://127.0.0.1:8080` */
  constructor(origin: string) {
    this.origin = origin;
    this.#pool = new Pool(origin, {
      connections: connectionsMax,
      pipelining: 1,
      allowH2: false,
      // Each request has its own limit, which covers everything from here to the last byte.
      connectTimeout: 0,
      headersTimeout: 0,
      bodyTimeout: 0,
    });
  }

  /** Rejects with an `EndpointError`, and with nothing else, when no whole answer came. */
  send(request: EndpointRequest): Promise<EndpointResponse> {
    const { method, path, headers, body = null, timeoutMs } = request;
    const call = new Call(`${method} ${this.origin}${path}`, timeoutMs);
    try {
      this.#pool.dispatch({ method, path, headers: { ...headers }, body }, call);
    } catch (error) {
      // A request that undici refuses to send (a path with a line break, a closed pool) has not left the lab.
      call.onResponseError(undefined, error instanceof Error ? error : new Error(String(error)));
    }
    return call.answer.promise;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool.destroy();
  }
}

/** One request on its way. Its first outcome counts. */
class Call implements Dispatcher.DispatchHandler {
  readonly answer = Promise.withResolvers<EndpointResponse>();
  readonly #label: string;
  readonly #timer: NodeJS.Timeout;
  readonly #chunks: Buffer[] = [];
  /** Undefined as long as no byte of the request can have left. */
  #controller: Dispatcher.DispatchController | undefined;
  #status = 0;
  #headers: Record<string, string> = {};
  #answerBytes = 0;
  #hasFailed = false;

  constructor(label: string, timeoutMs: number) {
    this.#label = label;
    this.#timer = setTimeout(() => {
      if (this.#controller === undefined) this.#fail('not-sent', `no connection within ${timeoutMs} ms`);
      else this.#giveUp('timeout', `no whole answer within ${timeoutMs} ms`);
    }, timeoutMs);
  }

  /** undici calls this when it has a connection, right before it writes the first byte. */
  onRequestStart(controller: Dispatcher.DispatchController): void {
    if (this.#hasFailed) controller.abort(new Error('given up before it was sent'));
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
    this.#answerBytes += chunk.length;
    if (this.#answerBytes <= answerBytesMax) this.#chunks.push(chunk);
    else this.#giveUp('closed', `the answer is longer than ${answerBytesMax} bytes`);
  }

  onResponseEnd(): void {
    clearTimeout(this.#timer);
    const body = Buffer.concat(this.#chunks).toString('utf8');
    this.answer.resolve({ status: this.#status, headers: this.#headers, body });
  }

  onResponseError(_controller: unknown, error: Error): void {
    if (this.#controller === undefined) this.#fail('not-sent', `no connection (${reasonOf(error)})`);
    else this.#fail('closed', `the connection ended (${reasonOf(error)})`);
  }

  #giveUp(code: EndpointErrorCode, problem: string): void {
    this.#fail(code, problem);
    this.#controller?.abort(new Error(problem));
  }

  #fail(code: EndpointErrorCode, problem: string): void {
    this.#hasFailed = true;
    clearTimeout(this.#timer);
    this.answer.reject(new EndpointError(code, `${this.#label}: ${problem}`));
  }
}

function reasonOf(error: Error): string {
  return error.message === '' && 'code' in error ? String(error.code) : error.message;
}
