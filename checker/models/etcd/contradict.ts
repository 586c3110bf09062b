/**
 * Finds etcd reads that contradict the known writes of the preceding revisions. This check needs no search,
 * so it also speeds up the shrinking of a violation.
 */
import { type EtcdOperation, isCurrentRange, writesOf } from './reads-and-changes.ts';
import type { EtcdRange } from './requests.ts';

/** Returns false if some read contradicts the writes. Otherwise returns `undefined`: a search must decide. */
export function contradict(operations: readonly EtcdOperation[]): false | undefined {
  const writes = writesOf(operations);
  const reads = Map.groupBy(operations.filter(isCurrentRange), ({ output }) => output?.revision ?? 0);
  /** Maps each key to the revision of its last change, or to 0 if the key was deleted. */
  const lastChanges = new Map<string, number>();
  let before = 0;
  for (const revision of [...new Set([...writes.keys(), ...reads.keys()])].sort((a, b) => a - b)) {
    // If no response shows which write created a revision, any key may have changed there. So forget all
    // earlier changes.
    if (revision > before + 1 || !writes.has(revision)) lastChanges.clear();
    before = revision;
    for (const { f, key } of writes.get(revision) ?? []) lastChanges.set(key, f === 'put' ? revision : 0);
    for (const { input, output } of reads.get(revision) ?? []) {
      if (input.f !== 'range') continue;
      const { kvs = [] } = output ?? {};
      const found = new Map(kvs.map((kv) => [kv.key, kv.modRevision]));
      for (const [key, modRevision] of lastChanges) {
        const isCutOff = !found.has(key) && kvs.length === input.limit;
        if (isIn(input, key) && !isCutOff && (found.get(key) ?? 0) !== modRevision) return false;
      }
    }
  }
  return undefined;
}

function isIn({ key: start, end }: EtcdRange, key: string): boolean {
  return end === undefined ? key === start : start <= key && key < end;
}
