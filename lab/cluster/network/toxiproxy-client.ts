/**
 * toxiproxy-node-client with three additions: a limit for every call, without which a stuck proxy would stop
 * a run for good, the server's own words in errors, and the status as a number.
 */
import { Toxiproxy } from 'toxiproxy-node-client';
import type { HttpClient, HttpResponse } from 'toxiproxy-node-client/dist/HttpClient.js';
import { Agent, fetch, type Response } from 'undici';
import { LabError } from '../../support/lab-error.ts';

/** How long one call to the proxy's API may take: it takes milliseconds, and seconds on a busy machine. */
const callTimeoutMs = 10_000;

/** The global `fetch` may use the machine's HTTP proxy (`NODE_USE_ENV_PROXY`), which cannot reach our loopback. */
const dispatcher = new Agent();

type CallFailure = ErrorOptions & { readonly status?: number; readonly timedOut?: boolean };

export class ProxyCallError extends LabError {
  /** The HTTP status of the refusal; undefined without an answer. */
  readonly status: number | undefined;
  /** No answer came in time, so the call may yet take effect. */
  readonly timedOut: boolean;

  constructor(message: string, { status, timedOut = false, ...options }: CallFailure) {
    super('links', message, options);
    this.status = status;
    this.timedOut = timedOut;
  }
}

/**
 * @param baseUrl of the API, such as `http://127.0.0.1:8474`.
 * @param timeoutMs for each call
 */
export function connectToxiproxy(baseUrl: string, timeoutMs = callTimeoutMs): Toxiproxy {
  const toxiproxy = new Toxiproxy(baseUrl);
  Object.assign(toxiproxy.api, {
    get: async (url) => parse(url, await call(timeoutMs, 'GET', url)),
    post: async (url, body) => parse(url, await call(timeoutMs, 'POST', url, body)),
    delete: async (url) => {
      await call(timeoutMs, 'DELETE', url);
    },
    getText: (url) => call(timeoutMs, 'GET', url),
  } satisfies Pick<HttpClient, keyof HttpClient>);
  return toxiproxy;
}

function parse<Data>(url: string, text: string): HttpResponse<Data> {
  try {
    // The client trusts its own types for answers; so do we.
    return { data: (text === '' ? undefined : JSON.parse(text)) as Data };
  } catch (cause) {
    throw new ProxyCallError(`${url} answered something that is not JSON: ${text.slice(0, 200)}`, { cause });
  }
}

async function call(timeoutMs: number, method: string, url: string, body?: unknown): Promise<string> {
  const label = `${method} ${url} on the links' proxy`;
  const signal = AbortSignal.timeout(timeoutMs);
  const json = { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
  let response: Response;
  let text: string;
  try {
    response = await fetch(url, { method, signal, dispatcher, ...(body !== undefined && json) });
    text = await response.text();
  } catch (cause) {
    const timedOut = signal.aborted;
    const reason = timedOut ? `no answer within ${timeoutMs} ms` : describe(cause);
    throw new ProxyCallError(`${label} failed: ${reason}`, { cause, timedOut });
  }
  if (response.ok) return text;
  const { status } = response;
  throw new ProxyCallError(`${label} was refused with ${status}: ${text.trim().slice(0, 500)}`, { status });
}

/** The message of `fetch` ("fetch failed") hides the reason; the cause has it. */
function describe(error: unknown): string {
  const { message, cause } = error as Partial<Error> & { readonly cause?: Partial<Error> };
  return cause?.message ?? message ?? String(error);
}
