/** `steps.json` in the results folder: the steps of the tutorial, or the items of a rubric, that each node has behind it. */
import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import * as z from 'zod';
import { parseJson } from '../support/parse-json.ts';
import { replaceFile } from '../support/replace-file.ts';
import { drillFile, migrateDrill } from '../formats/migrate/progress.ts';

export interface SavedProgress {
  /** By the id of a step, or by `part/item`. */
  readonly outcomes: Map<string, 'passed' | 'skipped'>;
  save(): Promise<void>;
}

const fileSchema = z.record(z.string(), z.record(z.string(), z.enum(['passed', 'skipped']))).catch({});

/** Reads the progress of the starter in `folder`. */
export function readProgress(out: string, folder: string): Promise<SavedProgress> {
  return open(out, relative(out, folder), {});
}

/** @param flags the arguments that name the node and the rubric */
export async function readRubricProgress(out: string, flags: string): Promise<SavedProgress> {
  return open(out, `rubric: ${flags}`, migrateDrill(await readJson(join(out, drillFile)), flags));
}

async function readJson(file: string): Promise<unknown> {
  return parseJson(await readFile(file, 'utf8').catch(() => ''));
}

/** If the file is missing or damaged, everything just runs again. */
async function open(
  out: string,
  key: string,
  initial: z.infer<typeof fileSchema>[string],
): Promise<SavedProgress> {
  const file = join(out, 'steps.json');
  const nodes = fileSchema.parse(await readJson(file));
  const outcomes = new Map(Object.entries(nodes[key] ?? initial));
  return {
    outcomes,
    save: () => replaceFile(file, `${JSON.stringify({ ...nodes, [key]: Object.fromEntries(outcomes) })}\n`),
  };
}
