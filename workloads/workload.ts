/** The types of the register workload: requests, client roles and the generator. */

export type RegisterRequest =
  | { readonly f: 'read'; readonly key: string }
  | { readonly f: 'write'; readonly key: string; readonly value: string }
  | { readonly f: 'cas'; readonly key: string; readonly from: string | null; readonly to: string };

/**
 * How a client picks its node: it is pinned to one node, or it follows the leader. With `isLoyal`, it keeps
 * using the node that served its last request, until that node rejects one.
 */
export type Route =
  { readonly kind: 'pinned'; readonly node: string } | { readonly kind: 'leader'; readonly isLoyal: boolean };

/** The behaviour of one client in a run. */
export interface ClientRole {
  readonly route: Route;
  /** The fraction of the client's requests that are reads, from 0 to 1. */
  readonly readShare: number;
  /**
   * Whether the client waits for the full request timeout of the test plan. Other clients give up earlier.
   */
  readonly isPatient: boolean;
}

/** Generates the requests of one run from a seed. */
export interface Generator {
  /** Returns the next request of a client. Clients are numbered from 0. */
  next(client: number): RegisterRequest;
  /**
   * Notifies the generator of a value that a client read or wrote, so that later compare-and-sets can expect
   * it.
   */
  saw(key: string, value: string | null): void;
}

export interface GeneratorOptions {
  readonly seed: number;
  /** One role for each client. */
  readonly roles: readonly ClientRole[];
  readonly keys: number;
  /** Whether one of the values is the empty string. Default true. */
  readonly writesEmpty?: boolean;
}
