/** A client for the administrative API: membership changes, snapshots and leadership transfers. */
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointRequest,
} from '../../adapters/endpoint.ts';
import {
  digestSchema,
  membershipResponseSchema,
  type Digest,
  type Membership,
  type MembershipResponse,
} from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';
import { outcomeOfError, outcomeOfProblem } from './outcome.ts';

/**
 * The outcome of an administrative request. `fail` means that the request did not take effect and never will.
 * `info` means that the outcome is unknown: the request may have taken effect, or may do so later.
 */
export type ClusterOutcome =
  | { readonly type: 'ok'; readonly answer?: MembershipResponse }
  | { readonly type: 'fail' | 'info'; readonly error: string };

export interface TaggedMembership extends MembershipResponse {
  /** Identifies this configuration. A request to change it sends this value in its `If-Match` header. */
  readonly etag: string;
}

export interface ClusterClient {
  /**
   * Returns the configuration that the node at `endpoint` reports, or an error message if it reports none.
   */
  membership(endpoint: Endpoint): Promise<TaggedMembership | string>;
  change(endpoint: Endpoint, to: Membership, etag: string): Promise<ClusterOutcome>;
  takeSnapshot(endpoint: Endpoint): Promise<ClusterOutcome>;
  transfer(endpoint: Endpoint, to: string): Promise<ClusterOutcome>;
  /** Only the endpoint of an adapter has `maintain` and `digest`. */
  maintain(endpoint: Endpoint): Promise<ClusterOutcome>;
  digest(endpoint: Endpoint): Promise<Digest | { readonly error: string }>;
}

/** As long as a status poll gets, so that a silent node does not hold up the caller. */
const getTimeoutMs = 1_000;
const bodyShownMax = 200;

/**
 * @param changeTimeoutMs how long a PUT or POST request waits for a response before its outcome counts as
 * unknown
 */
export function clusterClient(token: string, changeTimeoutMs: number): ClusterClient {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const json = (method: 'PUT' | 'POST', path: string, body: object, more: object = {}): EndpointRequest => ({
    method,
    path,
    headers: { ...headers, ...more },
    body: JSON.stringify(body),
    timeoutMs: changeTimeoutMs,
  });
  return {
    async membership(endpoint) {
      const response = await sent(endpoint, { method: 'GET', path: '/membership', timeoutMs: getTimeoutMs });
      if ('type' in response) return response.error;
      const read = response.status === 200 ? membershipIn(response) : undefined;
      if (read === undefined) return `${response.status} without a configuration`;
      return { ...read, etag: response.headers.etag ?? `"${read.index}"` };
    },
    async change(endpoint, to, etag) {
      const response = await sent(endpoint, json('PUT', '/membership', to, { 'if-match': etag }));
      if ('type' in response) return response;
      if (!isSuccess(response)) return outcomeOfProblem(response);
      const membership = membershipIn(response);
      return membership === undefined ? { type: 'ok' } : { type: 'ok', answer: membership };
    },
    async takeSnapshot(endpoint) {
      return outcomeOf(await sent(endpoint, json('POST', '/snapshot', {})));
    },
    async maintain(endpoint) {
      return outcomeOf(await sent(endpoint, json('POST', '/maintenance', {})));
    },
    async digest(endpoint) {
      const response = await sent(endpoint, json('POST', '/digest', {}));
      if ('type' in response) return { error: response.error };
      const error = `expected { appliedIndex, appliedHash }, found ${response.body.slice(0, bodyShownMax)}`;
      return digestSchema.safeParse(parseJson(response.body)).data ?? { error };
    },
    async transfer(endpoint, to) {
      return outcomeOf(await sent(endpoint, json('POST', '/leader', { to })));
    },
  };
}

function outcomeOf(response: EndpointResponse | ClusterOutcome): ClusterOutcome {
  if ('type' in response) return response;
  return isSuccess(response) ? { type: 'ok' } : outcomeOfProblem(response);
}

function isSuccess({ status }: EndpointResponse): boolean {
  return status >= 200 && status < 300;
}

async function sent(
  endpoint: Endpoint,
  request: EndpointRequest,
): Promise<EndpointResponse | { type: 'fail' | 'info'; error: string }> {
  try {
    return await endpoint.send(request);
  } catch (error) {
    if (!(error instanceof EndpointError)) throw error;
    return outcomeOfError(error);
  }
}

/** Returns the configuration in a response body, or undefined if there is none. */
export function membershipIn({ body }: EndpointResponse): MembershipResponse | undefined {
  return membershipResponseSchema.safeParse(parseJson(body)).data;
}
