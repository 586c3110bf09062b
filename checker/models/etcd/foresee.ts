/**
 * Every revision is one write, and most writes are known before the search: from their own answers, or
 * because no other fits between the reads before and after. So the search tries unanswered writes only at
 * revisions whose write is missing, and only those that fit there.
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
 * @returns false for a state whose next revision has a write that was answered, unless there are requests that
 * change the store at any revision.
 */
export function admitUnknown(operations: readonly EtcdOperation[]): (state: EtcdState) => boolean {
  const isAtAny = ({ input, outcome }: EtcdOperation) =>
    outcome === 'info' && (input.f === 'compact' || input.f === 'leaseGrant');
  if (operations.some(isAtAny)) return () => true;
  const changes = writesOf(operations);
  return ({ revision }) => !changes.has(revision + 1);
}

/** @returns false for a state that contradicts any answer about its revision. */
export function foresee(
  operations: readonly EtcdOperation[],
  step: Model<EtcdState, EtcdInput, EtcdOutput>['step'],
): (state: EtcdState) => boolean {
  const answered = operations.filter(({ outcome }) => outcome === 'ok');
  const last = answered.reduce((latest, { output }) => Math.max(latest, output?.revision ?? 1), 1);
  // Each revision but the first takes an operation.
  if (last - 1 > operations.length) return () => false;
  const reads = groupBy(operations.filter(isCurrentRange), ({ output }) => output?.revision);
  const changes = writesOf(answered);
  const missing = factsWhereMissing(answered, changes, last);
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
 * For each revision whose write is unknown, the known facts about the keys. It goes from the newest revision
 * to the oldest: before its last put, a key had one version less.
 */
function factsWhereMissing(
  answered: readonly EtcdOperation[],
  changes: ReadonlyMap<number, readonly Change[]>,
  last: number,
): ReadonlyMap<number, ReadonlyMap<string, KeyFacts>> {
  const readsByRevision = groupBy(
    answered.flatMap((each) => [...readsIn(each)]),
    ({ until }) => until,
  );
  const missing = new Map<number, ReadonlyMap<string, KeyFacts>>();
  const keyValues = new Map<string, KeyFacts>();
  for (let revision = last; revision > 1; revision--) {
    for (const { kv } of readsByRevision.get(revision) ?? [])
      if (kv.modRevision <= revision) keyValues.set(kv.key, kv);
    const its = changes.get(revision);
    if (its === undefined) {
      missing.set(revision, new Map(keyValues));
      // The missing revision may have changed any key but those that are known to be older.
      for (const [key, { modRevision = revision }] of keyValues)
        if (modRevision >= revision) keyValues.delete(key);
      continue;
    }
    for (const { f, key } of its.toReversed()) {
      const { version } = keyValues.get(key) ?? {};
      if (f === 'put' && version !== undefined) keyValues.set(key, { version: version - 1 });
      else keyValues.delete(key);
    }
  }
  return missing;
}
