/**
 * Stores the failures that `raft-lab verify` has found. Every later call tries these first,
 * until the bugs are fixed.
 */
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { imageOf } from '../hosts/project/run-build.ts';
import { nodeRecordSchema, type NodeRecord } from '../results/run-store/node-record.ts';
import { parseJson } from '../support/parse-json.ts';
import { replaceFile } from '../support/replace-file.ts';
import { readText } from '../support/read-text.ts';
import { storedStageName } from './stage-names.ts';
import { currentImage } from '../formats/migrate/names.ts';

const folderName = 'last-failures';

/** @param name the name of a stage, or `part-item` for an item of a rubric */
export function savedReproducerFile(out: string, name: string): string {
  return join(out, folderName, `${name}.json`);
}

const reproducerOwner = z.object({ node: nodeRecordSchema.optional() });

/**
 * Returns the files of the reproducers of these names that were saved for this node. The results folder may also hold
 * those of other nodes. A damaged file is included, so that its reader reports the damage.
 */
export async function savedReproducersOf(
  out: string,
  { node }: NodeRecord,
  names: readonly string[],
): Promise<readonly string[]> {
  const own: string[] = [];
  for (const file of names.map((name) => savedReproducerFile(out, name)).filter((path) => existsSync(path))) {
    const { data } = reproducerOwner.safeParse(parseJson(await readText(file, 'the reproducer', 1)));
    if (data === undefined || (data.node !== undefined && isSameNode(data.node.node, node))) own.push(file);
  }
  return own;
}

function isSameNode(stored: NodeRecord['node'], current: NodeRecord['node']): boolean {
  if (stored.kind === 'image' && current.kind === 'image')
    return currentImage(stored.image, current.image, imageOf('')) === current.image;
  const [first, second] = [stored, current].map((node) => JSON.stringify(node, Object.keys(node).toSorted()));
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

const rerunFile = (out: string, stage: string): string =>
  join(out, folderName, `${storedStageName(stage)}.rerun`);

export function saveRerun(out: string, stage: string, rerun: Rerun): Promise<void> {
  return replaceFile(rerunFile(out, stage), `${JSON.stringify(rerun)}\n`);
}

/** Ignores a damaged file, because the stage then runs anyway, only later. */
export async function savedRerunOf(
  out: string,
  { node }: NodeRecord,
  stage: string,
): Promise<(Rerun & { readonly file: string }) | undefined> {
  const file = rerunFile(out, stage);
  const { data } = rerunSchema.safeParse(parseJson(await readFile(file, 'utf8').catch(() => '')));
  return data !== undefined && isSameNode(data.node, node) ? { ...data, file } : undefined;
}

/**
 * By default, a reproducer is replayed this many times. That is enough to trigger most timing-dependent bugs.
 */
export const defaultReplays = 5;
