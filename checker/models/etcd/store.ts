/** etcd's sequential behaviour: the next state and the response for each request. */
import { mix } from '../../search/structural-hash.ts';
import type {
  EtcdAction,
  EtcdCondition,
  EtcdError,
  EtcdInput,
  EtcdKeyValue,
  EtcdOutput,
  EtcdRange,
  EtcdResult,
  EtcdTxn,
} from './requests.ts';
import { between, get, remove, same, set, type SortedMap } from './sorted-map.ts';

interface Entry {
  readonly value: string;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: string | undefined;
}

export interface EtcdState {
  readonly revision: number;
  /** The compacted revision. Older revisions can no longer be read. */
  readonly compacted: number;
  readonly keys: SortedMap<Entry>;
  readonly leases: SortedMap<true>;
  /** Whether the write that created this revision got a response. */
  readonly isAnswered: boolean;
}

export interface Transition {
  readonly state: EtcdState;
  /** `undefined` if a lease was not found: the request fails, and has no effect. */
  readonly output: EtcdOutput | undefined;
}

/** An empty store is at revision 1. `compacted` is -1 because compacting revision 0 is allowed. */
export const emptyStore: EtcdState = {
  revision: 1,
  compacted: -1,
  keys: null,
  leases: null,
  isAnswered: true,
};

/**
 * Applies a request to the store. The model keeps no old revisions, so the response to a range at an older
 * revision has no keys, only the store's current revision number.
 */
export function respond(state: EtcdState, input: EtcdInput): Transition {
  const { revision } = state;
  switch (input.f) {
    case 'range': {
      const { revision: readRevision = revision } = input;
      if (readRevision > revision) return refused(state, 'future revision');
      if (readRevision < state.compacted) return refused(state, 'compacted');
      return {
        state,
        output: readRevision < revision ? { revision } : { ...read(state.keys, input), revision },
      };
    }
    case 'txn':
      return transact(state, input);
    case 'leaseGrant':
      return { state: { ...state, leases: set(state.leases, input.lease, true) }, output: { revision } };
    case 'leaseRevoke':
      return revoke(state, input.lease);
    case 'compact':
      if (input.revision <= state.compacted) return refused(state, 'compacted');
      if (input.revision > revision) return refused(state, 'future revision');
      return { state: { ...state, compacted: input.revision }, output: {} };
    case 'defragment':
      return { state, output: {} };
  }
}

function refused(state: EtcdState, error: EtcdError): Transition {
  return { state, output: { error } };
}

function read(keys: SortedMap<Entry>, { key, end, limit = 0, keysOnly = false }: EtcdRange): EtcdResult {
  const kvs: EtcdKeyValue[] = [];
  // A request for a single key reads the range from that key to the next possible key, which is the key plus
  // a NUL byte.
  for (const [name, { value, modRevision, version }] of between(keys, key, end ?? `${key}\0`)) {
    kvs.push({ key: name, value: keysOnly ? '' : value, modRevision, version });
  }
  return { kvs: limit > 0 ? kvs.slice(0, limit) : kvs, count: kvs.length };
}

/** Applies a transaction. All its changes get the same new revision. */
function transact(state: EtcdState, { conditions, success, failure }: EtcdTxn): Transition {
  const succeeded = conditions.every((condition) => holds(state.keys, condition));
  const actions = succeeded ? success : failure;
  if (actions.some((action) => lacksLease(state, action))) return { state, output: undefined };
  const next = state.revision + 1;
  const results: EtcdResult[] = [];
  let { revision, keys } = state;
  for (const action of actions) {
    const [after, result] = act(keys, action, next);
    if (action.f === 'put' || result.deleted === 1) revision = next;
    keys = after;
    results.push(result);
  }
  const after = revision === state.revision ? state : { ...state, revision, keys, isAnswered: true };
  return { state: after, output: { revision, succeeded, results } };
}

function act(
  keys: SortedMap<Entry>,
  action: EtcdAction,
  modRevision: number,
): readonly [keys: SortedMap<Entry>, result: EtcdResult] {
  if (action.f === 'range') return [keys, read(keys, action)];
  const { key } = action;
  const before = get(keys, key);
  if (action.f === 'delete') {
    return before === undefined ? [keys, { deleted: 0 }] : [remove(keys, key), { deleted: 1 }];
  }
  const { value, lease } = action;
  return [set(keys, key, { value, modRevision, version: (before?.version ?? 0) + 1, lease }), {}];
}

function holds(keys: SortedMap<Entry>, condition: EtcdCondition): boolean {
  const stored = get(keys, condition.key);
  return 'version' in condition
    ? (stored?.version ?? 0) === condition.version
    : (stored?.modRevision ?? 0) === condition.modRevision;
}

function lacksLease({ leases }: EtcdState, action: EtcdAction): boolean {
  return action.f === 'put' && action.lease !== undefined && get(leases, action.lease) === undefined;
}

/** Revokes a lease and deletes the keys attached to it. */
function revoke(state: EtcdState, lease: string): Transition {
  if (get(state.leases, lease) === undefined) return { state, output: undefined };
  const changed = [...between(state.keys)].filter(([, stored]) => stored.lease === lease).map(([key]) => key);
  const leases = remove(state.leases, lease);
  if (changed.length === 0) return { state: { ...state, leases }, output: { revision: state.revision } };
  const revision = state.revision + 1;
  const keys = changed.reduce((rest, key) => remove(rest, key), state.keys);
  return { state: { ...state, revision, keys, leases, isAnswered: true }, output: { revision } };
}

export function sameState(a: EtcdState, b: EtcdState): boolean {
  return (
    a.revision === b.revision &&
    a.compacted === b.compacted &&
    same(a.keys, b.keys) &&
    same(a.leases, b.leases)
  );
}

export function hashOfState({ revision, compacted, keys, leases }: EtcdState): number {
  return mix(mix(revision, compacted), mix(keys?.hash ?? 0, leases?.hash ?? 0));
}
