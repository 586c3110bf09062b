/**
 * What a run asks of a node. `contract-client.ts` implements it with the HTTP API of the lab's contract, and
 * `adapter-client.ts` with a store's adapter. No method rejects because of the node: each returns an outcome.
 */
import type { KeyRequest } from '@raft-lab/workloads';
import type { Digest, Membership, MembershipResponse, NodeId } from '../../formats/history/history.ts';
import type { ClientOutcome, ClusterOutcome } from './outcome.ts';
import type { StatusParser, StatusReading } from './status-parser.ts';

export interface TaggedMembership extends MembershipResponse {
  /** Identifies this configuration. A request to change it sends this value in its `If-Match` header. */
  readonly etag: string;
}

/** After `timeoutMs`, the outcome of a request is unknown. */
export interface StoreClient {
  /** Reads, writes, compares and sets, or appends. Only the contract has idempotency keys. */
  perform(request: KeyRequest, timeoutMs: number, idempotencyKey?: string): Promise<ClientOutcome>;
  /** Resolves with undefined if the node reports no status. */
  status(parser: StatusParser, timeoutMs: number): Promise<StatusReading | undefined>;
  /** Returns the configuration that the node reports, or an error message if it reports none. */
  membership(timeoutMs: number): Promise<TaggedMembership | string>;
  changeMembership(to: Membership, etag: string, timeoutMs: number): Promise<ClusterOutcome>;
  takeSnapshot(timeoutMs: number): Promise<ClusterOutcome>;
  transfer(to: NodeId, timeoutMs: number): Promise<ClusterOutcome>;
  /** Only an adapter has `maintain` and `digest`. */
  maintain(timeoutMs: number): Promise<ClusterOutcome>;
  digest(timeoutMs: number): Promise<Digest | { readonly error: string }>;
}

/** Makes a request, and may end it early with an `EndpointError`. */
export type RequestGuard = <T>(send: () => Promise<T>) => Promise<T>;
