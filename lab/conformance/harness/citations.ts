/**
 * What a failure cites as its proof. An event is the very object that the harness has recorded and then handed to the
 * test case, so an assertion cites what it already holds.
 */
import type { RegisterRequest } from '@raft-lab/workloads';
import type { EndpointResponse } from '../../adapters/endpoint.ts';
import type { RaftMessage } from '../../check/invariants/messages/citations.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import type { Status } from '../../formats/history/history.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';

/** A request of a client, or of the operator. */
export type ClientRequest = RegisterRequest | { readonly method: string; readonly path: string };

/** Whether the request is for more than reading. */
export const isChange = (request: ClientRequest): boolean =>
  'f' in request ? request.f !== 'read' : request.method !== 'GET';

/** A status or a configuration stands for the response that reported it. */
export type CaseEvent = RaftMessage | ClientRequest | ClientOutcome | EndpointResponse | Status | VoterConfig;

/** Undefined stands for an event that has not happened. */
export type CitedEvents = readonly (CaseEvent | undefined)[];

/** What a node fails to do has no event. These show what it was asked to do, and what it did instead. */
export class Inaction {
  readonly #events: CitedEvents;

  constructor(events: CitedEvents) {
    this.#events = events;
  }

  get events(): CitedEvents {
    return this.#events;
  }
}

/** What the node did wrong, or failed to do. */
export type Subject = CaseEvent | Inaction;

/**
 * The transcript completes a proof with the events that the subject came from (`origins.ts`), with the other half of
 * each exchange, and with the test case's setup (`setup.ts`).
 */
export interface Proof {
  readonly subject: Subject;
  readonly because?: CitedEvents | undefined;
}
