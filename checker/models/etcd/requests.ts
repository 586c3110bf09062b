/** The requests and answers of etcd, in the words of its API. */

/** Up to, but not including, `end`; without one the key alone. */
export interface EtcdRange {
  readonly f: 'range';
  readonly key: string;
  readonly end?: string;
  /** The most keys in the answer; 0 is no limit. */
  readonly limit?: number;
  /** Whether the answer leaves the values empty. */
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

/** True if the key has this version, or was last changed at this revision; both are 0 for an absent key. */
export type EtcdCondition =
  { readonly key: string; readonly version: number } | { readonly key: string; readonly modRevision: number };

export type EtcdAction = EtcdRange | EtcdPut | EtcdDelete;

/** A put or a deletion alone is a transaction without conditions. */
export interface EtcdTxn {
  readonly f: 'txn';
  readonly conditions: readonly EtcdCondition[];
  readonly success: readonly EtcdAction[];
  readonly failure: readonly EtcdAction[];
}

export type EtcdInput =
  /** Reads an older revision if one is given. */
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
  /** How often the key was put since it was created; early recordings leave it out. */
  readonly version?: number;
}

/** Of an action in a transaction: a range has `kvs` and `count`, a deletion `deleted`, a put nothing. */
export interface EtcdResult {
  readonly kvs?: readonly EtcdKeyValue[];
  /** The number of keys in the range, also of those beyond the limit. */
  readonly count?: number;
  readonly deleted?: number;
}

export type EtcdError = 'compacted' | 'future revision';

export interface EtcdOutput extends EtcdResult {
  /** That of the store when it answered; compactions and defragmentations have none. */
  readonly revision?: number;
  /** Whether the conditions of a transaction held, and the result of each action of that branch. */
  readonly succeeded?: boolean;
  readonly results?: readonly EtcdResult[];
  /** The request was refused, and had no effect. */
  readonly error?: EtcdError;
  /**
   * Nobody received the answer, but it is known that the request took effect: a watch or a log has shown it,
   * perhaps with its revision.
   */
  readonly persisted?: boolean;
}
