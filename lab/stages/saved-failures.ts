/**
 * Stores the failures that `raft-lab verify` has found. Every later call tries these first,
 * until the bugs are fixed.
 */
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { readReproducer, type Reproducer } from '../conformance/reproducer/reproducer.ts';
import { imageOf } from '../hosts/project/run-build.ts';
import { nodeRecordSchema, type NodeRecord } from '../results/run-store/node-record.ts';
import { storedStageName } from '../support/former-names.ts';
import { parseJson } from '../support/parse-json.ts';
import { replaceFile } from '../support/replace-file.ts';

export interface SavedReproducer {
  readonly file: string;
  readonly test: Reproducer;
}

const folderIn = (store: string): string => join(store, 'drill-mistakes');

/** @param name the name of a stage, or `part-item` for an item of a rubric */
export function savedReproducerFile(store: string, name: string): string {
  return join(folderIn(store), `${name}.json`);
}

/** Returns the reproducers of these names that were saved for this node. The results folder may also hold those of other nodes. */
export async function savedReproducersOf(
  store: string,
  { node }: NodeRecord,
  names: readonly string[],
): Promise<readonly SavedReproducer[]> {
  const files = names.map((name) => savedReproducerFile(store, name)).filter((file) => existsSync(file));
  const found = await Promise.all(files.map(async (file) => ({ file, test: await readReproducer(file) })));
  return found.filter(({ test }) => test.node !== undefined && isSameNode(test.node.node, node));
}

function isSameNode(...nodes: readonly [NodeRecord['node'], NodeRecord['node']]): boolean {
  // An image that the lab builds from a Dockerfile got a new tag after every change in earlier releases.
  const [first, second] = nodes.map((node) =>
    node.kind === 'image' && node.image.startsWith(imageOf(''))
      ? imageOf('')
      : JSON.stringify(node, Object.keys(node).toSorted()),
  );
  return first === second;
}

export async function deleteSavedFailure({ file }: { readonly file: string }): Promise<void> {
  await rm(file, { force: true });
}

/** A failure without a reproducer file: the name of what failed, and the seed if it was a run. */
const rerunSchema = z.object({
  node: nodeRecordSchema.shape.node,
  failed: z.string(),
  seed: z.int().optional(),
  /** The saved scenario of a real run, relative to the results folder. */
  scenario: z.string().optional(),
});
export type Rerun = z.infer<typeof rerunSchema>;

const rerunFile = (store: string, stage: string): string =>
  join(folderIn(store), `${storedStageName(stage)}.rerun`);

export function saveRerun(store: string, stage: string, rerun: Rerun): Promise<void> {
  return replaceFile(rerunFile(store, stage), `${JSON.stringify(rerun)}\n`);
}

/** Ignores a damaged file, because the stage then runs anyway, only later. */
export async function savedRerunOf(
  store: string,
  { node }: NodeRecord,
  stage: string,
): Promise<(Rerun & { readonly file: string }) | undefined> {
  const file = rerunFile(store, stage);
  const { data } = rerunSchema.safeParse(parseJson(await readFile(file, 'utf8').catch(() => '')));
  return data !== undefined && isSameNode(data.node, node) ? { ...data, file } : undefined;
}
