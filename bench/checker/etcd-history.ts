/** Generates histories of a correct etcd, with the request mix of its robustness tests. */
import type { EtcdAction, EtcdInput, EtcdKeyValue, EtcdOutput, EtcdResult, Operation } from 'porcupine-ts';
import { type ClientOptions, simulateObject } from '../../checker/testing/clients.ts';
import { chance, type Draw } from '../../checker/testing/draw.ts';
import type { EtcdRange } from '../../checker/models/etcd/requests.ts';
import { emptyStore, respond } from '../../checker/models/etcd/store.ts';

const keys = 10;

export function etcdHistory(draw: Draw, options: ClientOptions): Operation<EtcdInput, EtcdOutput>[] {
  /** The store at each revision, kept to serve range requests that read an older revision. */
  const stores = [emptyStore];
  let fresh = 0;
  let granted = 0;
  /** For each client, the lease that it holds and the last key that it read. */
  const leases = new Map<number, string>();
  const lastReads = new Map<number, EtcdKeyValue>();
  let store = emptyStore;
  const key = () => `key${draw(keys)}`;
  const put = () => ({ f: 'put', key: key(), value: String(++fresh) }) as const;
  /**
   * Returns four actions on different keys, for one transaction. As in etcd's tests, at least one is a put of
   * a new value, so no two transactions are equal.
   */
  const several = () => {
    const first = draw(keys);
    return [0, 1, 2, 3].map((offset): EtcdAction => {
      const its = `key${(first + offset) % keys}`;
      if (offset === 0 || chance(draw, 50)) return { f: 'put', key: its, value: String(++fresh) };
      return { f: chance(draw, 20) ? 'delete' : 'range', key: its };
    });
  };
  const alone = (action: EtcdAction): EtcdInput => ({
    f: 'txn',
    conditions: [],
    success: [action],
    failure: [],
  });
  const next = (client: number): EtcdInput => {
    const lease = leases.get(client);
    const percentile = draw(100);
    if (percentile < 15) return { f: 'range', key: key() };
    if (percentile < 30) return { f: 'range', key: 'key', end: 'kez', keysOnly: chance(draw, 45) };
    if (percentile < 50) return { f: 'range', key: key(), revision: Math.max(1, store.revision - draw(20)) };
    if (percentile < 55) return alone({ f: 'delete', key: key() });
    if (percentile < 65) return { f: 'txn', conditions: [], success: several(), failure: [] };
    if (percentile < 75) {
      if (lease === undefined) return { f: 'leaseGrant', lease: String(++granted) };
      return percentile < 70 ? alone({ ...put(), lease }) : { f: 'leaseRevoke', lease };
    }
    const lastRead = lastReads.get(client);
    if (percentile < 80 && lastRead !== undefined) {
      const conditions = [{ key: lastRead.key, modRevision: lastRead.modRevision }];
      return { f: 'txn', conditions, success: [{ ...put(), key: lastRead.key }], failure: [] };
    }
    return alone(put());
  };
  const apply = (input: EtcdInput, client: number): EtcdOutput | undefined => {
    const { state, output } = respond(store, input);
    store = state;
    stores[store.revision - 1] = store;
    if (output === undefined) return undefined;
    if (input.f === 'leaseGrant') leases.set(client, input.lease);
    if (input.f === 'leaseRevoke') leases.delete(client);
    const [firstRead] = output.kvs ?? [];
    if (firstRead !== undefined) lastReads.set(client, firstRead);
    if (input.f !== 'range' || output.kvs !== undefined) return output;
    const { revision = 0, ...range } = input;
    return { ...respond(stores[revision - 1] ?? emptyStore, range).output, revision: store.revision };
  };
  return simulateObject<EtcdInput, EtcdOutput>(draw, options, { next, apply });
}

/** Serializes a request of `etcdHistory` in the format of etcd's robustness tests. */
export function recordedByEtcd({
  process,
  input,
  output,
  call,
  return: end,
}: Operation<EtcdInput, EtcdOutput>): string {
  const Output = output === undefined ? { Error: 'no response' } : responseOf(input, output);
  // The format requires a return time even for a request without a response. Both checkers ignore the return
  // time of such a request.
  const Return = output === undefined ? call + 1 : end;
  return JSON.stringify({
    ClientId: process,
    Input: { Type: input.f, ...requestOf(input) },
    Call: call,
    Output,
    Return,
  });
}

function requestOf(input: EtcdInput): object {
  switch (input.f) {
    case 'range':
      return { Range: { ...rangeOf(input), Revision: input.revision ?? 0 } };
    case 'txn': {
      const Conditions = input.conditions.map((each) => ({
        Key: each.key,
        ...('version' in each ? { ExpectedVersion: each.version } : { ExpectedRevision: each.modRevision }),
      }));
      const [OperationsOnSuccess, OperationsOnFailure] = [
        input.success.map(actionOf),
        input.failure.map(actionOf),
      ];
      return { Txn: { Conditions, OperationsOnSuccess, OperationsOnFailure } };
    }
    case 'leaseGrant':
      return { LeaseGrant: { LeaseID: Number(input.lease) } };
    case 'leaseRevoke':
      return { LeaseRevoke: { LeaseID: Number(input.lease) } };
    default:
      throw new RangeError(`The benchmark does not support ${input.f} requests.`);
  }
}

function rangeOf({ key, end = '', limit = 0, keysOnly = false }: EtcdRange): object {
  return { Start: key, End: end, Limit: limit, KeysOnly: keysOnly };
}

function actionOf(action: EtcdAction): object {
  const Type = `${action.f}-operation`;
  if (action.f === 'range') return { Type, Range: rangeOf(action) };
  if (action.f === 'delete') return { Type, Delete: { Key: action.key } };
  return {
    Type,
    Put: { Key: action.key, Value: { Value: action.value }, LeaseID: Number(action.lease ?? 0) },
  };
}

function responseOf({ f }: EtcdInput, output: EtcdOutput): object {
  const { revision: Revision, succeeded, results = [] } = output;
  if (f === 'range') return { Range: resultOf(output), Revision };
  if (f === 'txn') return { Txn: { Failure: succeeded === false, Results: results.map(resultOf) }, Revision };
  return { [f === 'leaseGrant' ? 'LeaseGrant' : 'LeaseRevoke']: {}, Revision };
}

function resultOf({ kvs, count = 0, deleted = 0 }: EtcdResult): object {
  const KVs = kvs?.map(({ key, value, modRevision, version = 0 }) => ({
    Key: key,
    Value: { Value: value },
    ModRevision: modRevision,
    Version: version,
  }));
  return { KVs: KVs ?? null, Count: count, Deleted: deleted };
}
