/** etcd's requests and responses, named as in its API. */

/** The keys in `[key, end)`, or only `key` if there is no `end`. */
export interface EtcdRange {
  readonly f: 'range';
  readonly key: string;
  readonly end?: string;
  /** Maximum number of keys in the response; 0 means no limit. */
  readonly limit?: number;
  /** Whether the response omits the values. */
  readonly keysOnly?: boolean;
}

export interface EtcdPut {
  readonly f: 'put';
  readonly key: string;
  readonly value: string;
  readonly lease?: string;
}

export interface EtcdDelete {
  readonly f: 'delete';
  readonly key: string;
}

/**
 * A transaction's condition: the key has this version, or was last changed at this revision. Both numbers are
 * 0 for an absent key.
 */
export type EtcdCondition =
  | { readonly key: string; readonly version: number }
  | { readonly key: string; readonly modRevision: number };

export type EtcdAction = EtcdRange | EtcdPut | EtcdDelete;

/** A transaction. A single put or delete is represented as a transaction without conditions. */
export interface EtcdTxn {
  readonly f: 'txn';
  readonly conditions: readonly EtcdCondition[];
  readonly success: readonly EtcdAction[];
  readonly failure: readonly EtcdAction[];
}

export type EtcdInput =
  /** A range request. With `revision`, it reads the store as it was at that revision. */
  | (EtcdRange & { readonly revision?: number })
  | EtcdTxn
  | { readonly f: 'leaseGrant'; readonly lease: string }
  | { readonly f: 'leaseRevoke'; readonly lease: string }
  | { readonly f: 'compact'; readonly revision: number }
  | { readonly f: 'defragment' };

export interface EtcdKeyValue {
  readonly key: string;
  readonly value: string;
  readonly modRevision: number;
  /** Number of puts since the key was created. Recordings from older etcd tests omit it. */
  readonly version?: number;
}

/**
 * The result of one action in a transaction: `kvs` and `count` for a range, `deleted` for a delete, empty for
 * a put.
 */
export interface EtcdResult {
  readonly kvs?: readonly EtcdKeyValue[];
  /** The number of keys in the range, including those beyond the limit. */
  readonly count?: number;
  readonly deleted?: number;
}

export type EtcdError = 'compacted' | 'future revision';

export interface EtcdOutput extends EtcdResult {
  /** The store's revision at the time of the response. Absent for compactions and defragmentations. */
  readonly revision?: number;
  /**
   * For a transaction: whether its conditions held, and the results of the actions in the branch that ran.
   */
  readonly succeeded?: boolean;
  readonly results?: readonly EtcdResult[];
  /** Set if the request was rejected and had no effect. */
  readonly error?: EtcdError;
  /**
   * True if the client received no response, but a watch or etcd's log showed that the request took effect.
   * `revision` is then optional.
   */
  readonly persisted?: boolean;
}
