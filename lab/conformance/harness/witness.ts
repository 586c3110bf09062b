/**
 * The evidence that a test case needs in order to fail a node. A witness is something that the node did and
 * that no correct Raft does. A rejection or a missing response is never a witness, because a correct node may
 * reject or ignore any single request. The types in this file therefore have no way to express one.
 */
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import { Inaction, type CitedEvents, type Subject } from './citations.ts';

/** A response in which the node grants a vote, accepts entries, or returns a read index. */
type Grant = RpcResponse &
  ({ readonly voteGranted: true } | { readonly success: true } | { readonly index: number });

export function isGrant(response: RpcResponse | undefined): response is Grant {
  return response?.voteGranted === true || response?.success === true || typeof response?.index === 'number';
}

/** A response that promises a client that its request took effect (`ok`), or that it never will (`fail`). */
type DefiniteOutcome = ClientOutcome & { readonly type: 'ok' | 'fail' };

export function isDefinite(outcome: ClientOutcome | undefined): outcome is DefiniteOutcome {
  return outcome !== undefined && outcome.type !== 'info';
}

/**
 * Proof that the harness kept trying for the whole liveness timeout. Only `HarnessTime` creates one. The
 * private field keeps an object literal from passing for a `Timeout`.
 */
export class Timeout extends Inaction {
  readonly #ms: number;

  /** @param events what the node was asked and did, up to the time from which the wait only repeated itself */
  constructor(ms: number, events: CitedEvents) {
    super(events);
    this.#ms = ms;
  }

  get ms(): number {
    return this.#ms;
  }
}

export type Witness =
  /** An RPC that the node sent. */
  | { readonly sent: Call }
  | { readonly granted: Grant }
  /** The node's response to a client. */
  | { readonly outcome: DefiniteOutcome }
  /** The response with which the responses to clients stop fitting any sequential execution. */
  | { readonly clientHistory: Subject }
  /** The configuration that the node reported as its own. */
  | { readonly reported: VoterConfig }
  /** The last inputs of a node that exited. */
  | { readonly exited: Inaction }
  /** The node made no progress, although its peers tried everything that Raft allows them. */
  | { readonly timedOut: Timeout };

export function subjectOf(witness: Witness): Subject {
  if ('sent' in witness) return witness.sent;
  if ('granted' in witness) return witness.granted;
  if ('outcome' in witness) return witness.outcome;
  if ('clientHistory' in witness) return witness.clientHistory;
  if ('reported' in witness) return witness.reported;
  return 'exited' in witness ? witness.exited : witness.timedOut;
}
