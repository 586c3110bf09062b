/**
 * Stores reproducers for the bugs that `raft-lab drill` has found. Every later drill starts by replaying
 * these reproducers, until the bugs are fixed.
 */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { reproducerOfCase } from '../../conformance/shrink/shrink-run.ts';
import { readReproducer, writeReproducer, type Reproducer } from '../../conformance/reproducer/reproducer.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import type { Item, Part } from '../rubric/rubric.ts';
import type { ItemStatus } from '../score/item-status.ts';

export interface SavedReproducer {
  readonly file: string;
  readonly test: Reproducer;
}

const folderIn = (store: string): string => join(store, 'drill-mistakes');

export function savedReproducerFile(store: string, part: Part, item: Item): string {
  return join(folderIn(store), `${part.name}-${item.name}.json`);
}

/** Returns the reproducers of this node. The store may also hold reproducers of other nodes. */
export async function savedReproducersOf(
  store: string,
  { node }: NodeRecord,
): Promise<readonly SavedReproducer[]> {
  const names = await readdir(folderIn(store)).catch(() => []);
  const files = names.filter((name) => name.endsWith('.json')).map((name) => join(folderIn(store), name));
  const found = await Promise.all(files.map(async (file) => ({ file, test: await readReproducer(file) })));
  return found.filter(({ test }) => JSON.stringify(test.node?.node) === JSON.stringify(node));
}

export async function deleteSavedReproducer({ file }: SavedReproducer): Promise<void> {
  await rm(file, { force: true });
}

/** Saves the rubric item's first failed test case as a reproducer, without shrinking it. */
export async function saveFailedCase(file: string, status: ItemStatus, record: NodeRecord): Promise<void> {
  const [shown] = status.state === 'lost' ? status.shown : [];
  const [finding] = shown?.findings ?? [];
  if (finding !== undefined)
    await writeReproducer(file, reproducerOfCase(finding.property, shown?.seen ?? finding.summary, record));
}
