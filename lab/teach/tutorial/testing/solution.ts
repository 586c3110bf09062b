import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { loadGuest, type BuiltGuest } from '../../sim/guest/load-guest.ts';
import { labRoot } from '../../../support/lab-root.ts';
import { substepsOf } from '../substeps.ts';
import { readSteps } from '../steps.ts';
import { buildRunnable } from '../../../hosts/project/build-runnable.ts';
import { manifestName } from '../../../hosts/project/file-names.ts';
import { manifestSchema } from '../../../formats/manifest.ts';

interface Solution {
  readonly file: string;
  readonly source: string;
}

/**
 * Writes a starter into `folder`, solved up to and including a step or a substep. Go, Java and Rust have only the whole solution.
 * Returns the student's file.
 * @param root the checkout whose starter it is
 */
export async function writeSolution(
  language: string,
  folder: string,
  lastStep = '6.5',
  root = labRoot,
): Promise<Solution> {
  await cp(join(root, 'examples/starters', language), folder, { recursive: true });
  const solved = join(root, 'examples/solved', language);
  const ids = (await readSteps()).flatMap((step) => {
    const substeps = substepsOf(step).map(({ id }) => id);
    return substeps.includes(lastStep) ? substeps.map((id) => `substeps/${id}`) : step.id;
  });
  const patches = existsSync(solved)
    ? ids
        .slice(0, ids.findIndex((id) => basename(id) === lastStep) + 1)
        .map((id) => join(solved, `${id}.patch`))
    : [`${solved}.patch`];
  for (const patch of patches) execFileSync('git', ['apply', patch], { cwd: folder });
  const [, name = ''] = /^\+{3} b\/(.*)/m.exec(await readFile(patches[0] ?? '', 'utf8')) ?? [];
  const file = join(folder, name);
  return { file, source: await readFile(file, 'utf8') };
}

export function writePythonSolution(folder: string, lastStep: string): Promise<Solution> {
  return writeSolution('python', folder, lastStep);
}

/** Builds the starter in `folder` for virtual time. */
export async function buildGuest(folder: string): Promise<BuiltGuest> {
  const manifest = manifestSchema.parse(JSON.parse(await readFile(join(folder, manifestName), 'utf8')));
  const program = { kind: 'project', folder, manifest } as const;
  const guest = await loadGuest(await buildRunnable({ program, cluster: 'auto', env: {} }, program, {}));
  if (guest === undefined) throw new Error(`${folder} does not run in virtual time`);
  return guest;
}

/** Replaces the first occurrence of `from`, and throws if there is none. */
export function edited(source: string, from: string, to: string): string {
  if (!source.includes(from)) throw new Error(`the solution no longer contains: ${from}`);
  return source.replace(from, to);
}

/** Returns the line of the first occurrence of `text`, and throws if there is none. */
export function lineOf(source: string, text: string): number {
  if (!source.includes(text)) throw new Error(`the source no longer contains: ${text}`);
  return source.slice(0, source.indexOf(text)).split('\n').length;
}
