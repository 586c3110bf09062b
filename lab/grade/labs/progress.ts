/** `steps.json` in the store: the steps that are behind the student, by the node's folder relative to the store. */
import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import * as z from 'zod';
import { parseJson } from '../../support/parse-json.ts';
import { replaceFile } from '../../support/replace-file.ts';

export interface Progress {
  /** By the id of the step. */
  readonly outcomes: Map<string, 'passed' | 'skipped'>;
  save(): Promise<void>;
}

const fileSchema = z.record(z.string(), z.record(z.string(), z.enum(['passed', 'skipped']))).catch({});

/** If the file is missing or damaged, the steps just run again. */
export async function readProgress(out: string, folder: string): Promise<Progress> {
  const [file, key] = [join(out, 'steps.json'), relative(out, folder)];
  const nodes = fileSchema.parse(parseJson(await readFile(file, 'utf8').catch(() => '')));
  const outcomes = new Map(Object.entries(nodes[key] ?? {}));
  return {
    outcomes,
    save: () => replaceFile(file, `${JSON.stringify({ ...nodes, [key]: Object.fromEntries(outcomes) })}\n`),
  };
}
