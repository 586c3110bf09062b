/**
 * Wraps toxiproxy-node-client. Every call gets the server's token, and a timeout, so that a stuck proxy cannot hang
 * a run. Errors include the server's error text and the numeric HTTP status.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Toxiproxy } from 'toxiproxy-node-client';
import type { HttpClient, HttpResponse } from 'toxiproxy-node-client/dist/HttpClient.js';
import { Agent, request } from 'undici';
import { LineSplitter } from '../adapters/protocols/line-splitter.ts';
import { LabError, messageOf } from '../support/lab-error.ts';
import type { ApiCall, ApiResponse } from './proxy/api.ts';

/**
 * The timeout for one API call. A call normally takes milliseconds, but can take seconds on a busy machine.
 */
const callTimeoutMs = 10_000;

/**
 * A private agent for direct connections. The default agent may use the machine's HTTP proxy
 * (`NODE_USE_ENV_PROXY`), which cannot reach this machine's loopback addresses.
 */
const dispatcher = new Agent();

type CallFailure = ErrorOptions & { readonly status?: number; readonly timedOut?: boolean };

export class ProxyCallError extends LabError {
  /** The HTTP status of the error response. Undefined if there was no response. */
  readonly status: number | undefined;
  /** Whether the call timed out. If so, it may still take effect. */
  readonly timedOut: boolean;

  constructor(message: string, { status, timedOut = false, ...options }: CallFailure) {
    super('links', message, options);
    this.status = status;
    this.timedOut = timedOut;
  }
}

export interface ApiAddress {
  /** The URL of the API, such as `http://127.0.0.1:8474`. */
  readonly url: string;
  readonly token: string;
}

export type ToxiproxyClient = Toxiproxy & ApiAddress;

/** @param timeoutMs the timeout for each call */
export function connectToxiproxy(
  { url: baseUrl, token }: ApiAddress,
  timeoutMs = callTimeoutMs,
): ToxiproxyClient {
  const toxiproxy = Object.assign(new Toxiproxy(baseUrl), { url: baseUrl, token });
  Object.assign(toxiproxy.api, {
    get: async (url) => parse(url, await call(token, timeoutMs, 'GET', url)),
    post: async (url, body) => parse(url, await call(token, timeoutMs, 'POST', url, body)),
    delete: async (url) => {
      await call(token, timeoutMs, 'DELETE', url);
    },
    getText: (url) => call(token, timeoutMs, 'GET', url),
  } satisfies Pick<HttpClient, keyof HttpClient>);
  return toxiproxy;
}

/**
 * Connects to the built-in proxy. The changes of one turn of the event loop travel in one request, because a
 * partition or a restart takes dozens.
 */
export function connectWithBatches(address: ApiAddress): ToxiproxyClient {
  const { url: baseUrl, token } = address;
  const toxiproxy = connectToxiproxy(address);
  const waiting: ApiCall[] = [];
  let batch: Promise<HttpResponse<ApiResponse[]>> | undefined;
  async function change<Data>(method: string, url: string, body?: unknown): Promise<HttpResponse<Data>> {
    const position = waiting.push({ method, path: url.slice(baseUrl.length), body }) - 1;
    batch ??= nextTurn().then(async () => {
      batch = undefined;
      return parse(url, await call(token, callTimeoutMs, 'POST', `${baseUrl}/batch`, waiting.splice(0)));
    });
    const { status = 500, body: data } = (await batch).data[position] ?? {};
    if (status >= 300) throw refusal(`${method} ${url} on the network proxy`, status, JSON.stringify(data));
    return { data: data as Data };
  }
  Object.assign(toxiproxy.api, {
    post: (url, body) => change('POST', url, body),
    delete: async (url) => {
      await change('DELETE', url);
    },
  } satisfies Partial<HttpClient>);
  return toxiproxy;
}

/** Resolves when an endless response has begun, and passes its lines of JSON to `listener` until the proxy exits. */
export async function streamJson(
  address: ApiAddress,
  path: string,
  listener: (value: unknown) => void,
): Promise<void> {
  const url = `${address.url}${path}`;
  const headers = authorization(address.token);
  const label = `GET ${url} on the network proxy`;
  const limits = { headersTimeout: callTimeoutMs, bodyTimeout: 0 };
  const { statusCode: status, body } = await request(url, { dispatcher, headers, ...limits }).catch(
    (cause: unknown) => {
      throw new ProxyCallError(`${label} failed: ${messageOf(cause)}`, { cause });
    },
  );
  if (status !== 200)
    throw new ProxyCallError(`${label} was refused with ${status}: ${await body.text()}`, { status });
  // `node:readline` would also split at U+2028, which JSON does not escape.
  const splitter = new LineSplitter();
  body
    .on('error', () => undefined)
    .on('data', (bytes: Buffer) => {
      for (const line of splitter.push(bytes)) listener(JSON.parse(line.toString()));
    });
}

/** Posts a request whose response may take any time. Resolves with undefined if the signal aborts first. */
export async function longPoll<Data>(
  address: ApiAddress,
  path: string,
  body: unknown,
  signal: AbortSignal,
): Promise<Data | undefined> {
  const url = `${address.url}${path}`;
  try {
    return parse<Data>(url, await call(address.token, signal, 'POST', url, body)).data;
  } catch (error) {
    if (signal.aborted) return undefined;
    throw error;
  }
}

function parse<Data>(url: string, text: string): HttpResponse<Data> {
  try {
    // The response is not validated, just as in toxiproxy-node-client.
    return { data: (text === '' ? undefined : JSON.parse(text)) as Data };
  } catch (cause) {
    throw new ProxyCallError(`${url} returned invalid JSON: ${text.slice(0, 200)}`, { cause });
  }
}

/** @param limit a timeout in milliseconds, or a signal that ends the call */
async function call(
  token: string,
  limit: number | AbortSignal,
  method: string,
  url: string,
  body?: unknown,
): Promise<string> {
  const label = `${method} ${url} on the network proxy`;
  const signal = typeof limit === 'number' ? AbortSignal.timeout(limit) : limit;
  const headers = authorization(token);
  const json = { body: JSON.stringify(body), headers: { ...headers, 'content-type': 'application/json' } };
  let status: number;
  let text: string;
  try {
    // `fetch` would cost several times as much CPU, and one partition takes dozens of calls.
    const response = await request(url, {
      method,
      signal,
      dispatcher,
      headers,
      headersTimeout: 0,
      ...(body !== undefined && json),
    });
    status = response.statusCode;
    text = await response.body.text();
  } catch (cause) {
    const timedOut = typeof limit === 'number' && signal.aborted;
    const reason = timedOut ? `no response within ${limit} ms` : messageOf(cause);
    throw new ProxyCallError(`${label} failed: ${reason}`, { cause, timedOut });
  }
  if (status < 300) return text;
  throw refusal(label, status, text);
}

const authorization = (token: string): Record<string, string> => ({ authorization: `Bearer ${token}` });

function refusal(label: string, status: number, text: string): ProxyCallError {
  return new ProxyCallError(`${label} was refused with ${status}: ${text.trim().slice(0, 500)}`, { status });
}
