/** One request to a node, and its outcome. */
import {
  EndpointError,
  viaAdapter,
  type Endpoint,
  type EndpointResponse,
  type EndpointErrorCode,
  type EndpointRequest,
} from '../../adapters/endpoint.ts';
import { ExchangeLog, type RawExchange } from '../../adapters/transcript.ts';
import { features, type Feature } from '../../formats/plan/features.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { excerpt } from '../../support/excerpt.ts';
import { parseJson } from '../../support/parse-json.ts';

export interface Exchange {
  readonly node: NodeId;
  readonly request: EndpointRequest;
  readonly outcome:
    | { readonly kind: 'answer'; readonly answer: EndpointResponse }
    | { readonly kind: 'none'; readonly code: EndpointErrorCode; readonly message: string };
  /**
   * Set for a store with an adapter, which never sees `request`: what the adapter sent for it and received. Empty if
   * the adapter uses its own connections.
   */
  readonly translated?: readonly RawExchange[];
  /** What the check had done to the nodes before this request, such as "kills n1". */
  readonly faults?: readonly string[];
}

/**
 * Sends a request once. Connection errors and timeouts are returned in the exchange; errors in the lab are
 * thrown.
 */
export async function exchange(
  node: NodeId,
  endpoint: Endpoint,
  request: EndpointRequest,
): Promise<Exchange> {
  try {
    return { node, request, outcome: { kind: 'answer', answer: await endpoint.send(request) } };
  } catch (error) {
    if (!(error instanceof EndpointError)) throw error;
    return { node, request, outcome: { kind: 'none', code: error.code, message: error.message } };
  }
}

/** Like `exchange`, for the endpoint of an adapter. */
export async function exchangeWithStore(...call: Parameters<typeof exchange>): Promise<Exchange> {
  const transcript = new ExchangeLog();
  const result = await transcript.record(() => exchange(...call));
  return { ...result, translated: transcript.exchanges };
}

/** Returns undefined if no complete response arrived. */
export function responseOf({ outcome }: Exchange): EndpointResponse | undefined {
  return outcome.kind === 'answer' ? outcome.answer : undefined;
}

export function isFromAdapter(exchange: Exchange): boolean {
  return responseOf(exchange)?.headers.via === viaAdapter;
}

/** Returns the response body if it is a JSON object, and undefined otherwise. */
export function jsonObjectOf(exchange: Exchange): Readonly<Record<string, unknown>> | undefined {
  const body = parseJson(responseOf(exchange)?.body ?? '');
  const isObject = typeof body === 'object' && body !== null && !Array.isArray(body);
  return isObject ? (body as Readonly<Record<string, unknown>>) : undefined;
}

/**
 * Returns the features that every one of these `/status` responses lists, or none if there are no responses.
 */
export function featuresIn(statuses: readonly Exchange[]): readonly Feature[] {
  const lists = statuses.map((status) => jsonObjectOf(status)?.features);
  const areListed = (feature: Feature) =>
    lists.every((list) => Array.isArray(list) && list.includes(feature));
  return lists.length === 0 ? [] : features.filter(areListed);
}

const excerptLengthMax = 160;

/** A long value may differ from the expected one only in its length. */
export const forReport = (text: string): string => excerpt(text, excerptLengthMax, true);

/** Describes what an adapter made of the store's response, without the terms of the lab's HTTP API. */
function describeAdapterResult(exchange: Exchange): string {
  const { id: _id, features: _features, ...fields } = jsonObjectOf(exchange) ?? {};
  const { title, swapped, value } = fields;
  const found = value === null ? 'no value' : forReport(JSON.stringify(value ?? null));
  if (responseOf(exchange)?.status !== 200) return forReport(String(title));
  if (swapped === true) return 'the compare-and-set succeeded';
  if (swapped === false) return `the comparison failed${value === undefined ? '' : `, and found ${found}`}`;
  if (value !== undefined) return `the read returned ${found}`;
  const reported = Object.entries(fields).map(([name, field]) => `${name} ${JSON.stringify(field)}`);
  return reported.length === 0
    ? 'acknowledged'
    : forReport(`${exchange.node} reported ${reported.join(', ')}`);
}

export function describeOutcome(exchange: Exchange): string {
  const { outcome, request, translated } = exchange;
  if (outcome.kind === 'answer' && translated !== undefined) return describeAdapterResult(exchange);
  if (outcome.kind === 'answer') {
    const { status, body } = outcome.answer;
    return body === '' ? `${status} without a body` : `${status} ${forReport(body)}`;
  }
  switch (outcome.code) {
    case 'not-sent':
      return 'the connection could not be established';
    case 'closed':
      return 'the connection closed before the response was complete';
    case 'timeout':
      return `no response within ${request.timeoutMs} ms`;
  }
}
