/**
 * Prunes the etcd search. Each revision is one write, and most writes are known in advance, from their own
 * responses or because no other write is consistent with the surrounding reads. So the search tries pending
 * writes only at revisions without a known write, and only if they are consistent there.
 */
import { groupBy } from '../../group-by.ts';
import type { Model } from '../../model.ts';
import type { EtcdInput, EtcdOutput } from './requests.ts';
import { type Change, type EtcdOperation, isCurrentRange, readsIn, writesOf } from './reads-and-changes.ts';
import { get } from './sorted-map.ts';
import type { EtcdState } from './store.ts';

/** The known facts about a key at one revision. An absent key has version 0. */
interface KeyFacts {
  readonly modRevision?: number;
  readonly version?: number | undefined;
}

/**
 * @returns a predicate that is false if the next revision belongs to a completed write. It is always true if
 * the history has pending compactions or lease grants, which can take effect at any revision.
 */
export function admitUnknown(operations: readonly EtcdOperation[]): (state: EtcdState) => boolean {
  const isAtAny = ({ input, outcome }: EtcdOperation) =>
    outcome === 'info' && (input.f === 'compact' || input.f === 'leaseGrant');
  if (operations.some(isAtAny)) return () => true;
  const changes = writesOf(operations);
  return ({ revision }) => !changes.has(revision + 1);
}

/** @returns a predicate that is false for a state that contradicts any response at its revision. */
export function foresee(
  operations: readonly EtcdOperation[],
  step: Model<EtcdState, EtcdInput, EtcdOutput>['step'],
): (state: EtcdState) => boolean {
  const completed = operations.filter(({ outcome }) => outcome === 'ok');
  const last = completed.reduce((latest, { output }) => Math.max(latest, output?.revision ?? 1), 1);
  // Each revision after the first requires an operation.
  if (last - 1 > operations.length) return () => false;
  const reads = groupBy(operations.filter(isCurrentRange), ({ output }) => output?.revision);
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
 * Returns the known facts about the keys at each revision whose write is unknown. Works backwards from the
 * newest revision: before each put, the key's version was one lower.
 */
function factsWhereMissing(
  completed: readonly EtcdOperation[],
  changes: ReadonlyMap<number, readonly Change[]>,
  last: number,
): ReadonlyMap<number, ReadonlyMap<string, KeyFacts>> {
  const readsByRevision = groupBy(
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
      // The unknown write may have changed any key, except those whose modRevision is older.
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
