/** The client of a node that has the HTTP API of `docs/reference/contract.md`. */
import { registerOperations, type KeyRequest } from '@raft-lab/workloads';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointRequest,
} from '../../adapters/endpoint.ts';
import {
  membershipResponseSchema,
  type Membership,
  type MembershipResponse,
  type NodeId,
} from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';
import {
  digestIn,
  outcomeOfError,
  outcomeOfProblem,
  outcomeOfResponse,
  type ClientOutcome,
  type ClusterOutcome,
  type FailedOutcome,
} from './outcome.ts';
import type { StatusParser, StatusReading } from './status-parser.ts';
import type { RequestGuard, StoreClient, TaggedMembership } from './store-client.ts';

const json = { 'content-type': 'application/json' };

export class ContractClient implements StoreClient {
  readonly #endpoint: Endpoint;
  readonly #token: string;
  readonly #guard: RequestGuard;

  constructor(endpoint: Endpoint, token: string, guard: RequestGuard) {
    this.#endpoint = endpoint;
    this.#token = token;
    this.#guard = guard;
  }

  perform(request: KeyRequest, timeoutMs: number, idempotencyKey?: string): Promise<ClientOutcome> {
    const call = registerOperations.httpCall(request);
    const headers = idempotencyKey === undefined ? json : { ...json, 'idempotency-key': idempotencyKey };
    return this.#send(
      call.body === undefined ? { ...call, timeoutMs } : { ...call, headers, timeoutMs },
    ).then((response) => outcomeOfResponse(request, response), withoutResponse);
  }

  status(parser: StatusParser, timeoutMs: number): Promise<StatusReading | undefined> {
    return this.#send({ method: 'GET', path: '/status', timeoutMs }).then(
      ({ status, body }) => (status === 200 ? parser.ofBody(body) : undefined),
      (error: unknown) => void withoutResponse(error),
    );
  }

  async membership(timeoutMs: number): Promise<TaggedMembership | string> {
    const response = await this.#send({ method: 'GET', path: '/membership', timeoutMs }).catch(
      withoutResponse,
    );
    if ('type' in response) return response.error;
    const read = response.status === 200 ? membershipIn(response) : undefined;
    if (read === undefined) return `${response.status} without a configuration`;
    return { ...read, etag: response.headers.etag ?? `"${read.index}"` };
  }

  async changeMembership(to: Membership, etag: string, timeoutMs: number): Promise<ClusterOutcome> {
    const response = await this.#administer('PUT', '/membership', to, timeoutMs, { 'if-match': etag });
    const membership = 'type' in response || !isSuccess(response) ? undefined : membershipIn(response);
    return membership === undefined ? outcomeOf(response) : { type: 'ok', answer: membership };
  }

  async takeSnapshot(timeoutMs: number): Promise<ClusterOutcome> {
    return outcomeOf(await this.#administer('POST', '/snapshot', {}, timeoutMs));
  }

  async transfer(to: NodeId, timeoutMs: number): Promise<ClusterOutcome> {
    return outcomeOf(await this.#administer('POST', '/leader', { to }, timeoutMs));
  }

  async maintain(timeoutMs: number): Promise<ClusterOutcome> {
    return outcomeOf(await this.#administer('POST', '/maintenance', {}, timeoutMs));
  }

  async digest(timeoutMs: number): ReturnType<StoreClient['digest']> {
    const response = await this.#administer('POST', '/digest', {}, timeoutMs);
    return 'type' in response ? { error: response.error } : digestIn(parseJson(response.body), response.body);
  }

  #administer(
    method: 'PUT' | 'POST',
    path: string,
    body: object,
    timeoutMs: number,
    more: object = {},
  ): Promise<EndpointResponse | FailedOutcome> {
    const headers = { authorization: `Bearer ${this.#token}`, ...json, ...more };
    return this.#send({ method, path, headers, body: JSON.stringify(body), timeoutMs }).catch(
      withoutResponse,
    );
  }

  #send(request: EndpointRequest): Promise<EndpointResponse> {
    return this.#guard(() => this.#endpoint.send(request));
  }
}

function withoutResponse(error: unknown): FailedOutcome {
  if (error instanceof EndpointError) return outcomeOfError(error);
  throw error;
}

function outcomeOf(response: EndpointResponse | FailedOutcome): ClusterOutcome {
  if ('type' in response) return response;
  return isSuccess(response) ? { type: 'ok' } : outcomeOfProblem(response);
}

function isSuccess({ status }: EndpointResponse): boolean {
  return status >= 200 && status < 300;
}

/** Returns the configuration in a response body, or undefined if there is none. */
export function membershipIn({ body }: EndpointResponse): MembershipResponse | undefined {
  return membershipResponseSchema.safeParse(parseJson(body)).data;
}
