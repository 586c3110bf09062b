/** The client of a node that has an adapter. The adapter may be a user's code, so its results are validated. */
import type { KeyRequest } from '@raft-lab/workloads';
import type { AdaptedStore } from '../../adapters/adapted-store.ts';
import { EndpointError } from '../../adapters/endpoint.ts';
import { problemOf } from '../../adapters/refusal.ts';
import { membershipResponseSchema, type Membership, type NodeId } from '../../formats/history/history.ts';
import {
  digestIn,
  outcomeOfAdapterProblem,
  outcomeOfError,
  outcomeOfSuccess,
  type ClientOutcome,
  type ClusterOutcome,
  type FailedOutcome,
} from './outcome.ts';
import type { StatusParser, StatusReading } from './status-parser.ts';
import type { RequestGuard, StoreClient, TaggedMembership } from './store-client.ts';

export class AdapterClient implements StoreClient {
  readonly #store: AdaptedStore;
  readonly #guard: RequestGuard;

  constructor(store: AdaptedStore, guard: RequestGuard) {
    this.#store = store;
    this.#guard = guard;
  }

  perform(request: KeyRequest, timeoutMs: number): Promise<ClientOutcome> {
    return this.#guard(() => this.#store.perform(request, timeoutMs)).then(
      (fields) => outcomeOfSuccess(request, fields),
      failureOf,
    );
  }

  status(parser: StatusParser, timeoutMs: number): Promise<StatusReading | undefined> {
    return this.#guard(() => this.#store.status(timeoutMs)).then(
      (status) => parser.ofValue(status),
      () => undefined,
    );
  }

  membership(timeoutMs: number): Promise<TaggedMembership | string> {
    return this.#guard(() => this.#store.membership(timeoutMs)).then(
      (listed) => {
        const read = membershipResponseSchema.safeParse(listed).data;
        return read === undefined ? '200 without a configuration' : { ...read, etag: `"${read.index}"` };
      },
      (error: unknown) =>
        error instanceof EndpointError ? error.code : `${problemOf(error).status} without a configuration`,
    );
  }

  changeMembership(to: Membership, _etag: string, timeoutMs: number): Promise<ClusterOutcome> {
    return this.#guard(() => this.#store.changeMembership(to, timeoutMs)).then((changed) => {
      const membership = membershipResponseSchema.safeParse(changed).data;
      return { type: 'ok', ...(membership && { answer: membership }) };
    }, failureOf);
  }

  takeSnapshot(timeoutMs: number): Promise<ClusterOutcome> {
    return this.#administer(() => this.#store.snapshot(timeoutMs));
  }

  transfer(to: NodeId, timeoutMs: number): Promise<ClusterOutcome> {
    return this.#administer(() => this.#store.transfer(to, timeoutMs));
  }

  maintain(timeoutMs: number): Promise<ClusterOutcome> {
    return this.#administer(() => this.#store.maintain(timeoutMs));
  }

  digest(timeoutMs: number): ReturnType<StoreClient['digest']> {
    return this.#guard(() => this.#store.digest(timeoutMs)).then(digestIn, (error: unknown) =>
      error instanceof EndpointError ? { error: error.code } : digestIn(problemOf(error)),
    );
  }

  #administer(send: () => Promise<void>): Promise<ClusterOutcome> {
    return this.#guard(send).then(() => ({ type: 'ok' }), failureOf);
  }
}

function failureOf(error: unknown): FailedOutcome {
  return error instanceof EndpointError ? outcomeOfError(error) : outcomeOfAdapterProblem(problemOf(error));
}
