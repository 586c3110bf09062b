/** One request to a node, and its outcome. */
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointErrorCode,
  type EndpointRequest,
} from '../../cluster/adapters/endpoint.ts';
import { features, type Feature } from '../../formats/history/features.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';

export interface Exchange {
  readonly node: NodeId;
  readonly request: EndpointRequest;
  readonly outcome:
    | { readonly kind: 'answer'; readonly answer: EndpointResponse }
    | { readonly kind: 'none'; readonly code: EndpointErrorCode; readonly message: string };
}

/** Sends a request once. A node's failure becomes part of the exchange; a failure of the lab is thrown. */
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

/** Undefined if no whole answer came. */
export function answerOf({ outcome }: Exchange): EndpointResponse | undefined {
  return outcome.kind === 'answer' ? outcome.answer : undefined;
}

/** The answer's body as a JSON object, or undefined if there is none or it is something else. */
export function jsonObjectOf(exchange: Exchange): Readonly<Record<string, unknown>> | undefined {
  const body = parseJson(answerOf(exchange)?.body ?? '');
  const isObject = typeof body === 'object' && body !== null && !Array.isArray(body);
  return isObject ? (body as Readonly<Record<string, unknown>>) : undefined;
}

/** The features that every one of these statuses lists; none without a status. */
export function featuresIn(statuses: readonly Exchange[]): readonly Feature[] {
  const lists = statuses.map((answer) => jsonObjectOf(answer)?.features);
  const areListed = (feature: Feature) => lists.every((one) => Array.isArray(one) && one.includes(feature));
  return lists.length === 0 ? [] : features.filter(areListed);
}

const excerptLengthMax = 160;

/** Text short enough for a report, which says how much was left out. */
export function excerpt(text: string): string {
  if (text.length <= excerptLengthMax) return text;
  // Half a surrogate pair is no character.
  const begin = text.slice(0, excerptLengthMax).replace(/[\uD800-\uDBFF]$/, '');
  return `${begin}… (${text.length} characters)`;
}

/** The outcome of a request, in words. */
export function describeOutcome({ outcome, request }: Exchange): string {
  if (outcome.kind === 'answer') {
    const { status, body } = outcome.answer;
    return body === '' ? `${status} without a body` : `${status} ${excerpt(body)}`;
  }
  switch (outcome.code) {
    case 'not-sent':
      return 'no connection could be made';
    case 'closed':
      return 'the connection was closed without a whole answer';
    case 'timeout':
      return `no answer within ${request.timeoutMs} ms`;
  }
}
