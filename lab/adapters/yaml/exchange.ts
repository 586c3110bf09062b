/** Sends one request of a YAML adapter, or runs one of its commands. */
import { excerpt } from '../../support/excerpt.ts';
import { usage } from '../../support/lab-error.ts';
import { rememberVariables } from '../../support/secrets.ts';
import type { HttpResponse, NodeHandle } from '../adapter.ts';
import { match } from './conditions.ts';
import { memoized } from './memoized.ts';
import { exactJson, isCompleted, select } from './responses.ts';
import type { StoreCall, ResponseCondition } from './schema.ts';
import { fill, fillArguments, fillIfKnown, type Scope } from './scope.ts';
import { partsOfRequest } from './template.ts';

const acceptedAdvice =
  'The status 202 promises no result. If this store sends it only after the commit, name it: ok: 202';
/** Any other body could be an error message. */
const plainSuccess = ['/^("?ok"?|true)?$/i'];

/** A command's output counts as a body, with the status 200 if its exit code is 0, and otherwise 500. */
export class StoreExchange implements HttpResponse {
  readonly status: number;
  readonly headers: HttpResponse['headers'];
  readonly body: string;
  readonly json: unknown;
  /** Quotes the request and the response. */
  readonly describe: () => string;
  readonly #fill: (text: string) => string;

  constructor(response: HttpResponse, describe: () => string, scope: Scope) {
    this.status = response.status;
    this.headers = response.headers;
    this.body = response.body;
    this.json = response.json;
    this.describe = describe;
    this.#fill = (text) => fill(text, scope);
  }

  /**
   * @param statuses those besides a completed 2xx that a condition accepts without naming them
   * @throws Error if a condition is ambiguous, which leaves the outcome unknown
   */
  matches(
    conditions: readonly ResponseCondition[],
    statuses: readonly number[] | 'any' = [],
    /** `item` is the part of the response that the conditions describe. */
    { allowsPart = false, item = this }: { readonly allowsPart?: boolean; readonly item?: HttpResponse } = {},
  ): boolean {
    const isImplied = (status: number): boolean =>
      statuses === 'any' || isCompleted(status) || statuses.includes(status);
    const result = match(item, conditions, { isImplied, fill: this.#fill, allowsPart });
    if (typeof result === 'boolean') return result;
    throw this.unrecognised(result.advice);
  }

  /** Whether the response promises that the request has taken effect. */
  confirms(ok: readonly ResponseCondition[] | undefined): boolean {
    return this.matches(ok ?? plainSuccess);
  }

  select(selector: string): string | undefined {
    return select(this, this.#fill(selector));
  }

  /** Returns an error, which leaves the outcome unknown. */
  unrecognised(advice: string): Error {
    return new Error(
      `${this.describe()}, which the adapter does not recognise. ${this.status === 202 ? acceptedAdvice : advice} (docs/reference/yaml-adapter.md).`,
    );
  }
}

export function exchange(node: NodeHandle, call: StoreCall, scope: Scope): Promise<StoreExchange> {
  return call.command === undefined ? send(node, call, scope) : run(node, call.command, scope);
}

const requestParts = memoized((line) => partsOfRequest(line));

async function send(node: NodeHandle, call: StoreCall, scope: Scope): Promise<StoreExchange> {
  const parts = requestParts(call.request ?? '');
  const { method } = parts;
  const headers: Record<string, string> =
    parts.body === undefined ? {} : { 'content-type': typeOf(parts.body) };
  for (const [name, template] of Object.entries(scope.store.headers ?? {})) {
    // The request that fetches a token cannot have that token yet.
    const value = fillIfKnown(template, { ...scope, id: node.id });
    if (value !== undefined) headers[name.toLowerCase()] = value;
  }
  for (const [name, value] of Object.entries(call.headers ?? {}))
    headers[name.toLowerCase()] = fill(value, scope);
  rememberVariables(headers, 'seen');
  const path = fill(parts.path, scope, encodeURIComponent);
  const body = parts.body && fill(parts.body, scope, escapeFor(headers['content-type']));
  const response = await node.http(method, path, body, { headers });
  const { status, body: text } = response;
  const describe = (): string =>
    `${excerpt(`${method} ${path} ${body ?? ''}`)} returned ${status} ${excerpt(text) || 'with an empty body'}`;
  const json = exactJson(text, response.json);
  return new StoreExchange(json === response.json ? response : { ...response, json }, describe, scope);
}

async function run(node: NodeHandle, command: string, scope: Scope): Promise<StoreExchange> {
  if (node.exec === undefined) throw usage(`This cluster cannot run ${command} on a node. Use a request.`);
  const [program = '', ...rest] = fillArguments(command, scope);
  const { code, stdout, stderr } = await node.exec([program, ...rest]);
  const body = `${stdout}\n${stderr}`.trim();
  const describe = (): string =>
    `${excerpt([program, ...rest].join(' '))} exited with code ${code} and printed ${excerpt(body) || 'nothing'}`;
  const response = { status: code === 0 ? 200 : 500, headers: {}, body, json: exactJson(stdout) };
  return new StoreExchange(response, describe, scope);
}

function escapeFor(type = ''): ((text: string) => string) | undefined {
  if (type.startsWith(formType)) return encodeURIComponent;
  return type.includes('json') ? (text) => JSON.stringify(text).slice(1, -1) : undefined;
}

const formType = 'application/x-www-form-urlencoded';

function typeOf(body: string): string {
  if (/^(\{\s*["}]|["[])/.test(body)) return 'application/json';
  return /^[^\s=]+=/.test(body) ? formType : 'text/plain';
}
