/** Generates short etcd histories, most of which are linearizable or have one altered response. */
import type { EtcdAction, EtcdInput, EtcdOutput } from '../models/etcd/requests.ts';
import { emptyStore, type EtcdState, respond } from '../models/etcd/store.ts';
import type { Operation } from '../operation.ts';
import { chance, type Draw } from './draw.ts';
import { randomIntervals } from './intervals.ts';

type EtcdOperation = Operation<EtcdInput, EtcdOutput>;

/**
 * Generates a history of at most `most` requests. A request normally takes effect between its call and
 * return. Some requests get no response, and take effect later or never. In most histories, one response is
 * then corrupted.
 */
export function smallEtcdHistory(draw: Draw, most: number): EtcdOperation[] {
  const intervals = randomIntervals(draw, 1 + draw(most), chance(draw, 20));
  // Half of the histories use only two values, so that a read does not reveal which put it observed.
  const inputs = randomInputs(draw, chance(draw, 50) ? 2 : 50);
  const requests = intervals.map((interval, id) => {
    const isLost = chance(draw, 30);
    const latest = isLost ? 2 * most : interval.return;
    const at = interval.call + ((latest - interval.call) * draw(100)) / 100;
    return { id, process: id, input: inputs(), ...interval, isLost, at };
  });
  const outputs = new Map<number, EtcdOutput>();
  const refused = new Set<number>();
  /** The store at each revision. Revisions start at 1, so index 0 is a placeholder. */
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
    const fields = { id, process, input, call };
    if (output !== undefined) return { ...fields, output, return: isLost ? Infinity : end, outcome: 'ok' };
    return { ...fields, output, return: Infinity, outcome: refused.has(id) ? 'fail' : 'info' };
  });
  const completed = history.filter(({ outcome }) => outcome === 'ok');
  const wrong = completed[draw(completed.length + 1)];
  const other = completed[draw(completed.length + 1)];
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
    const roll = draw(10);
    if (roll < 2) return { f: 'delete', key: key() };
    if (roll < 4) return { f: 'range', key: key() };
    const put = { f: 'put', key: key(), value: 'v'.repeat(draw(values)) } as const;
    return roll < 6 ? { ...put, lease: lease() } : put;
  };
  return () => {
    const roll = draw(20);
    if (roll < 2) return { f: 'range', key: key() };
    if (roll < 5) return { f: 'range', key: 'a', end: 'c', limit: draw(3), keysOnly: chance(draw, 30) };
    if (roll < 6) return { f: 'range', key: 'a', end: 'c', revision: 1 + draw(4) };
    if (roll < 8) return { f: 'leaseGrant', lease: lease() };
    if (roll < 10) return { f: 'leaseRevoke', lease: lease() };
    if (roll < 11) return { f: 'compact', revision: draw(4) };
    if (roll < 16) return { f: 'txn', conditions: [], success: [action()], failure: [] };
    const condition = chance(draw, 50)
      ? { key: key(), modRevision: draw(4) }
      : { key: key(), version: draw(3) };
    return { f: 'txn', conditions: [condition], success: [action(), action()], failure: [action()] };
  };
}

/** Returns the response to a `range` request that reads an older revision. */
function readBefore(stores: readonly EtcdState[], input: EtcdInput): EtcdOutput {
  const store = input.f === 'range' ? stores[input.revision ?? 0] : undefined;
  return store === undefined ? {} : (respond(store, input).output ?? {});
}

function revisionOf({ revision }: EtcdOutput): EtcdOutput {
  return revision === undefined ? {} : { revision };
}

/**
 * Corrupts a response: changes its revision or its keys' revisions, or substitutes the keys of another
 * response.
 */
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
