/**
 * Prunes the search of an etcd history. Each revision is created by exactly one write. That write is usually
 * known in advance, from its response or from later reads. So a write with an unknown outcome is tried only
 * at revisions that have no known write, and must agree with the reads of that revision.
 */
import type { Model } from '../../model.ts';
import type { EtcdInput, EtcdOutput } from './requests.ts';
import { type Change, type EtcdOperation, isCurrentRange, readsIn, writesOf } from './reads-and-changes.ts';
import { get } from './sorted-map.ts';
import type { EtcdState } from './store.ts';

/** What is known about a key at one revision. An absent key has version 0. */
interface KeyFacts {
  readonly modRevision?: number;
  readonly version?: number | undefined;
}

/**
 * Returns a predicate on states: should the search try requests with an unknown outcome in this state? It
 * should not if a completed write is known to create the next revision.
 *
 * The predicate is always true if any compaction or lease grant has an unknown outcome. Those requests can
 * take effect at any revision.
 */
export function admitUnknown(operations: readonly EtcdOperation[]): (state: EtcdState) => boolean {
  const isAtAny = ({ input, outcome }: EtcdOperation) =>
    outcome === 'info' && (input.f === 'compact' || input.f === 'leaseGrant');
  if (operations.some(isAtAny)) return () => true;
  const changes = writesOf(operations);
  return ({ revision }) => !changes.has(revision + 1);
}

/** @returns a predicate that rejects a state if the state contradicts a response with the same revision. */
export function foresee(
  operations: readonly EtcdOperation[],
  step: Model<EtcdState, EtcdInput, EtcdOutput>['step'],
): (state: EtcdState) => boolean {
  const completed = operations.filter(({ outcome }) => outcome === 'ok');
  const last = completed.reduce((latest, { output }) => Math.max(latest, output?.revision ?? 1), 1);
  // Each revision after the first needs an operation that creates it. With too few operations, reject every
  // state.
  if (last - 1 > operations.length) return () => false;
  const reads = Map.groupBy(operations.filter(isCurrentRange), ({ output }) => output?.revision);
  const changes = writesOf(completed);
  const missing = factsWhereMissing(completed, changes, last);
  return (state) => {
    const { revision, isAnswered, keys } = state;
    if (!isAnswered && changes.has(revision)) return false;
    for (const [key, { modRevision, version }] of missing.get(revision) ?? []) {
      const stored = get(keys, key);
      if (modRevision !== undefined && stored?.modRevision !== modRevision) return false;
      if (version !== undefined && (stored?.version ?? 0) !== version) return false;
    }
    return (reads.get(revision) ?? []).every(({ input, output }) => step(state, input, output) !== undefined);
  };
}

/**
 * Infers the state of the keys at each revision that was created by an unidentified write. The information
 * comes from later responses. Works backwards from the newest revision, lowering a key's version by one at
 * each put.
 */
function factsWhereMissing(
  completed: readonly EtcdOperation[],
  changes: ReadonlyMap<number, readonly Change[]>,
  last: number,
): ReadonlyMap<number, ReadonlyMap<string, KeyFacts>> {
  const readsByRevision = Map.groupBy(
    completed.flatMap((each) => [...readsIn(each)]),
    ({ until }) => until,
  );
  const missing = new Map<number, ReadonlyMap<string, KeyFacts>>();
  const keyValues = new Map<string, KeyFacts>();
  for (let revision = last; revision > 1; revision--) {
    for (const { kv } of readsByRevision.get(revision) ?? [])
      if (kv.modRevision <= revision) keyValues.set(kv.key, kv);
    const revisionChanges = changes.get(revision);
    if (revisionChanges === undefined) {
      missing.set(revision, new Map(keyValues));
      // The unknown write cannot have changed a key whose modRevision is older than this revision. It may
      // have changed any other key, so forget what is known about the other keys.
      for (const [key, { modRevision = revision }] of keyValues)
        if (modRevision >= revision) keyValues.delete(key);
      continue;
    }
    for (const { f, key } of revisionChanges.toReversed()) {
      const { version } = keyValues.get(key) ?? {};
      if (f === 'put' && version !== undefined) keyValues.set(key, { version: version - 1 });
      else keyValues.delete(key);
    }
  }
  return missing;
}
