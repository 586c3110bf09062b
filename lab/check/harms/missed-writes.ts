/** Finds the settled reads that would prove a harm, unless a cache has served them. */
import { checkKeys, toKeyOperations } from '@raft-lab/workloads';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { isClientEvent, pairOperations, type Operation } from '../../formats/history/operations.ts';
import { findHarms } from './find-harms.ts';
import { settledReads, withBounds, type ReadBounds } from './read-bounds.ts';

/** Returns the settled reads of each key that has a harm which a late read would explain. */
export function readsThatMiss(history: readonly HistoryEvent[]): Operation[] {
  const operations = pairOperations(history);
  const settled = settledReads({ history, operations });
  const checked = toKeyOperations(history.filter(isClientEvent));
  const byKey = Map.groupBy(checked, ({ input }) => input.key);
  const harmsOf = (key: string, bounds: ReadBounds): Set<string> =>
    new Set(
      findHarms(byKey.get(key) ?? [], { settled: bounds, declared: bounds }).harms.map(({ harm }) => harm),
    );
  const keys = new Set(
    checkKeys(withBounds(checked, settled))
      .filter(({ verdict }) => verdict === 'illegal')
      .map(({ key }) => key)
      .filter((key) => !harmsOf(key, settled).isSubsetOf(harmsOf(key, new Map()))),
  );
  return operations.filter(({ key, invoke }) => keys.has(key) && settled.has(invoke.index));
}
