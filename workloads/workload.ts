/** The interface of a workload, and the types of its requests and clients. */
import type { CasRegisterInput, Operation, RegisterOutput } from 'porcupine-ts';
import type { DataKind } from './mixed/unusual-data.ts';

/** Decides what the clients send, what is read at the end, and what must hold besides linearizability. */
export interface Workload {
  readonly name: string;
  /** Returns the workload's state for one run. */
  start(options: WorkloadOptions): WorkloadRun;
}

export interface WorkloadOptions extends GeneratorOptions {
  /** The initial number of voters. */
  readonly voters: number;
  /** The length of the longest value that the store is known to accept. */
  readonly valueBytesMax: number;
  /** Returns the time since the workload started, on the run's clock. */
  readonly elapsedMs: () => number;
  /** If set, `mixed` also writes unusual data, and changes some old keys. */
  readonly data?: VariedData | undefined;
}

export interface VariedData {
  readonly kinds: readonly DataKind[];
  /** Whether an unusual key may have an unusual value, and whether either may be part of a compare-and-set. */
  readonly combines: boolean;
}

export interface WorkloadRun {
  /** Returns the next request of a client. Clients are numbered from 0. */
  next(client: number): RegisterRequest;
  /** Called when any operation ends, including those that the runner sends itself. */
  completed?(request: RegisterRequest, completion: Completion): void;
  /** Returns the keys to read through every voter at the end. */
  finalReads?(): readonly string[];
  /** Checks the operations on those keys, in order of invocation. Linearizability is always checked too. */
  check?(operations: readonly RegisterOperation[]): readonly WorkloadViolation[];
}

/** `fail` had no effect, and the outcome of `info` is unknown. `value` is the register's value after the operation. */
export type Completion =
  | { readonly type: 'ok'; readonly value: string | null }
  | { readonly type: 'fail' | 'info' };

export interface WorkloadViolation {
  readonly message: string;
  /** The ids of the operations that show it. */
  readonly operations?: readonly number[];
}

export type RegisterOperation = Operation<CasRegisterInput<string | null>, RegisterOutput<string | null>>;

export type RegisterRequest =
  | { readonly f: 'read'; readonly key: string }
  | { readonly f: 'write'; readonly key: string; readonly value: string }
  | { readonly f: 'cas'; readonly key: string; readonly from: string | null; readonly to: string };

/** Adds to the end of the key's value. Only a store whose adapter has `append` gets this request. */
export interface AppendRequest {
  readonly f: 'append';
  readonly key: string;
  readonly value: string;
}

export type KeyRequest = RegisterRequest | AppendRequest;

export type KeyOperation = Operation<
  CasRegisterInput<string | null> | AppendRequest,
  RegisterOutput<string | null>
>;

/**
 * How a client picks its node: it is pinned to one node, or it follows the leader. With `isLoyal`, it keeps
 * using the node that served its last request, until that node rejects one.
 */
export type Route =
  | { readonly kind: 'pinned'; readonly node: string }
  | { readonly kind: 'leader'; readonly isLoyal: boolean };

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

/** Generates the requests for the contended registers. */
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
