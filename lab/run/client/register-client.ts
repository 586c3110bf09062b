/** Performs one register operation, including its retries. */
import type { KeyRequest } from '@raft-lab/workloads';
import type { Endpoint } from '../../adapters/endpoint.ts';
import type { RequestAttempt, NodeId } from '../../formats/history/history.ts';
import type { ClientOutcome } from './outcome.ts';
import { storeClient } from './choose-client.ts';
import type { RequestGuard } from './store-client.ts';

/** Determines which nodes the attempts of an operation are sent to, and how long each attempt may take. */
export interface RetryPolicy {
  readonly first: NodeId;
  /** Returns the node for the next attempt after a rejection or a lost response, or undefined to give up. */
  next(previous: NodeId, leader: string | null | undefined): NodeId | undefined;
  /**
   * Sent with every attempt of a write, so that the write takes effect at most once. Without a key, the
   * write is attempted only once.
   */
  readonly idempotencyKey: string | undefined;
  /** The timeout of one attempt. */
  readonly timeoutMs: number;
}

export interface OperationResult {
  readonly outcome: ClientOutcome;
  /** The node that the last attempt was sent to. */
  readonly node: NodeId;
  readonly attempts: readonly RequestAttempt[];
}

export interface RegisterClient {
  perform(request: KeyRequest, policy: RetryPolicy): Promise<OperationResult>;
}

/** The maximum number of attempts of a write with an idempotency key. Other operations are not retried. */
const attemptsMax = 3;

interface RegisterClientOptions {
  readonly endpoint: (node: NodeId) => Endpoint;
  readonly guard?: RequestGuard | undefined;
  /** Returns the nanoseconds since the start of the run, to timestamp attempts. */
  readonly timeNs: () => number;
}

export function registerClient({ endpoint, guard, timeNs }: RegisterClientOptions): RegisterClient {
  return {
    async perform(request, policy) {
      const key = request.f === 'read' ? undefined : policy.idempotencyKey;
      const attempts: RequestAttempt[] = [];
      let lost: ClientOutcome | undefined;
      let node = policy.first;
      for (;;) {
        const time = timeNs();
        const outcome = await storeClient(endpoint(node), undefined, guard).perform(
          request,
          policy.timeoutMs,
          key,
        );
        attempts.push({ node, time, result: outcome.type === 'ok' ? 'ok' : outcome.error });
        if (outcome.type === 'ok') return { outcome, node, attempts };
        // An attempt with an unknown outcome may still take effect. The whole operation's outcome then stays
        // unknown, even if later attempts are rejected.
        if (outcome.type === 'info') lost = outcome;
        const next =
          key === undefined || attempts.length >= attemptsMax
            ? undefined
            : policy.next(node, outcome.type === 'fail' ? outcome.leader : undefined);
        if (next === undefined) return { outcome: lost ?? outcome, node, attempts };
        node = next;
      }
    },
  };
}
