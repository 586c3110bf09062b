/** Histories of a few requests to a small etcd, most of them right or nearly so. */
import type { EtcdAction, EtcdInput, EtcdOutput } from '../models/etcd/requests.ts';
import { emptyStore, type EtcdState, respond } from '../models/etcd/store.ts';
import type { Operation } from '../operation.ts';
import { chance, type Draw } from './draw.ts';
import { randomIntervals } from './intervals.ts';

type EtcdOperation = Operation<EtcdInput, EtcdOutput>;

/** Requests take effect within their intervals. Some are never answered, and take effect late or never. */
export function smallEtcdHistory(draw: Draw, most: number): EtcdOperation[] {
  const intervals = randomIntervals(draw, 1 + draw(most), chance(draw, 20));
  // If values repeat, a read does not tell which request put them.
  const inputs = randomInputs(draw, chance(draw, 50) ? 2 : 50);
  const requests = intervals.map((interval, id) => {
    const isLost = chance(draw, 30);
    const latest = isLost ? 2 * most : interval.return;
    const at = interval.call + ((latest - interval.call) * draw(100)) / 100;
    return { id, process: id, input: inputs(), ...interval, isLost, at };
  });
  const outputs = new Map<number, EtcdOutput>();
  const refused = new Set<number>();
  /** By revision; there is none before 1. */
  const stores = [emptyStore, emptyStore];
  let store = emptyStore;
  for (const { id, input, isLost } of requests.toSorted((a, b) => a.at - b.at)) {
    if (isLost && chance(draw, 40)) continue;
    const { state, output } = respond(store, input);
    store = state;
    stores[store.revision] = store;
    if (output === undefined) refused.add(id);
    else if (!isLost)
      outputs.set(id, output.kvs === undefined ? { ...readBefore(stores, input), ...output } : output);
    else if (chance(draw, 20)) outputs.set(id, { persisted: true, ...revisionOf(output) });
  }
  const history = requests.map(({ id, process, input, call, return: end, isLost }): EtcdOperation => {
    const output = outputs.get(id);
    const its = { id, process, input, call };
    if (output !== undefined) return { ...its, output, return: isLost ? Infinity : end, outcome: 'ok' };
    return { ...its, output, return: Infinity, outcome: refused.has(id) ? 'fail' : 'info' };
  });
  const answered = history.filter(({ outcome }) => outcome === 'ok');
  const wrong = answered[draw(answered.length + 1)];
  const other = answered[draw(answered.length + 1)];
  return history.map((each) =>
    each === wrong && each.output !== undefined
      ? { ...each, output: altered(draw, each.output, other?.output ?? {}) }
      : each,
  );
}

function randomInputs(draw: Draw, values: number): () => EtcdInput {
  const leases = chance(draw, 20) ? 'L' : 'LM';
  const key = () => 'ab'.charAt(draw(2));
  const lease = () => leases.charAt(draw(leases.length));
  const action = (): EtcdAction => {
    const drawn = draw(10);
    if (drawn < 2) return { f: 'delete', key: key() };
    if (drawn < 4) return { f: 'range', key: key() };
    const put = { f: 'put', key: key(), value: 'v'.repeat(draw(values)) } as const;
    return drawn < 6 ? { ...put, lease: lease() } : put;
  };
  return () => {
    const drawn = draw(20);
    if (drawn < 2) return { f: 'range', key: key() };
    if (drawn < 5) return { f: 'range', key: 'a', end: 'c', limit: draw(3), keysOnly: chance(draw, 30) };
    if (drawn < 6) return { f: 'range', key: 'a', end: 'c', revision: 1 + draw(4) };
    if (drawn < 8) return { f: 'leaseGrant', lease: lease() };
    if (drawn < 10) return { f: 'leaseRevoke', lease: lease() };
    if (drawn < 11) return { f: 'compact', revision: draw(4) };
    if (drawn < 16) return { f: 'txn', conditions: [], success: [action()], failure: [] };
    const condition = chance(draw, 50)
      ? { key: key(), modRevision: draw(4) }
      : { key: key(), version: draw(3) };
    return { f: 'txn', conditions: [condition], success: [action(), action()], failure: [action()] };
  };
}

/** The answer of a range at an older revision. */
function readBefore(stores: readonly EtcdState[], input: EtcdInput): EtcdOutput {
  const store = input.f === 'range' ? stores[input.revision ?? 0] : undefined;
  return store === undefined ? {} : (respond(store, input).output ?? {});
}

function revisionOf({ revision }: EtcdOutput): EtcdOutput {
  return revision === undefined ? {} : { revision };
}

/** The answer with another revision, with other revisions of its keys, or with the keys of another answer. */
function altered(draw: Draw, output: EtcdOutput, other: EtcdOutput): EtcdOutput {
  const { revision, kvs = [] } = output;
  if (revision !== undefined && chance(draw, 50)) {
    return { ...output, revision: chance(draw, 50) ? revision + 1 : Math.max(1, revision - 1) };
  }
  if (other.kvs !== undefined && output.kvs !== undefined) return { ...output, kvs: other.kvs };
  return kvs.length === 0
    ? output
    : { ...output, kvs: kvs.map((kv) => ({ ...kv, modRevision: kv.modRevision + 1 })) };
}
