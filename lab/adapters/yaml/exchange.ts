/** Sends one request of a YAML adapter. */
import type { NodeHandle } from '../adapter.ts';
import { isSuccess, matches, select } from './responses.ts';
import type { Condition, RequestTemplate } from './schema.ts';
import { fill, type Scope } from './scope.ts';
import { partsOfRequest } from './template.ts';

export interface Exchange {
  readonly status: number;
  /** Quotes the request and the response. */
  describe(): string;
  /** @param statuses those besides 2xx that a condition accepts without naming them */
  matches(conditions: readonly Condition[], statuses?: readonly number[] | 'any'): boolean;
  select(selector: string): string | undefined;
  /** Returns an error, which leaves the outcome unknown. */
  unrecognised(advice: string): Error;
}

const charactersQuoted = 300;

export async function exchange(node: NodeHandle, template: RequestTemplate, scope: Scope): Promise<Exchange> {
  const filled = (text: string): string => fill(text, scope);
  const { method, ...parts } = partsOfRequest(template.request);
  const headers: Record<string, string> =
    parts.body === undefined ? {} : { 'content-type': typeOf(parts.body) };
  for (const [name, value] of Object.entries({ ...scope.store.headers, ...template.headers }))
    headers[name.toLowerCase()] = filled(value);
  const path = fill(parts.path, scope, encodeURIComponent);
  // Keys and values are letters and digits, or base64, so JSON needs no escapes.
  const isForm = headers['content-type']?.startsWith(formType) === true;
  const body = parts.body && fill(parts.body, scope, isForm ? encodeURIComponent : undefined);
  const response = await node.http(method, path, body, { headers });
  const describe = (): string =>
    `${excerpt(`${method} ${path} ${body ?? ''}`)} returned ${response.status} ${excerpt(response.body) || 'with an empty body'}`;
  return {
    status: response.status,
    describe,
    matches(conditions, statuses = []) {
      const isImplied = (status: number): boolean =>
        statuses === 'any' || isSuccess(status) || statuses.includes(status);
      return matches(response, conditions, isImplied, filled);
    },
    select: (selector) => select(response, filled(selector)),
    unrecognised: (advice) =>
      new Error(`${describe()}, which the adapter does not recognise. ${advice} (docs/stores.md).`),
  };
}

const formType = 'application/x-www-form-urlencoded';

function typeOf(body: string): string {
  if (/^(\{\s*["}]|["[])/.test(body)) return 'application/json';
  return /^[^\s=]+=/.test(body) ? formType : 'text/plain';
}

function excerpt(text: string): string {
  const start = text.slice(0, charactersQuoted).replaceAll(/\s+/g, ' ').trim();
  return text.length > charactersQuoted ? `${start}…` : start;
}
