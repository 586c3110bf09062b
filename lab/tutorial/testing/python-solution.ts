import { execFileSync } from 'node:child_process';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labRoot } from '../../support/lab-root.ts';
import { readSteps } from '../steps.ts';

/** Writes the Python starter into `folder`, solved up to and including a step. Returns the student's file. */
export async function writePythonSolution(
  folder: string,
  lastStep: string,
): Promise<{ readonly file: string; readonly source: string }> {
  await cp(join(labRoot, 'examples/starters/python'), folder, { recursive: true });
  const ids = (await readSteps()).map(({ id }) => id);
  for (const id of ids.slice(0, ids.indexOf(lastStep) + 1))
    execFileSync('git', ['apply', join(labRoot, `examples/solved/python/${id}.patch`)], { cwd: folder });
  const file = join(folder, 'raft.py');
  return { file, source: await readFile(file, 'utf8') };
}

/** Replaces the first occurrence of `from`, and throws if there is none. */
export function edited(source: string, from: string, to: string): string {
  if (!source.includes(from)) throw new Error(`the solution no longer contains: ${from}`);
  return source.replace(from, to);
}
