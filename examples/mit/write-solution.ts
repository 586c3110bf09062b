/** Writes the sample solution into a folder in the layout of a given course year, optionally with a bug or quirk. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { bugs, rareBugs, type RareBugName } from './bugs.ts';
import { quirks, type Patch } from './quirks.ts';
import { inLayout, readLabRaft } from '../../lab/teach/raftgo/lab-raft.ts';

/**
 * The years in which the course's skeleton code changed its layout. The 2018 skeleton uses GOPATH packages.
 * The 2021 skeleton is a Go module whose Raft package defines `Persister` and `ApplyMsg`. In 2025 those two
 * types moved to the `tester1` and `raftapi` packages.
 */
export const skeletonYears = [2018, 2021, 2025] as const;

interface SolutionOptions {
  readonly year?: (typeof skeletonYears)[number];
  readonly bug?: keyof typeof bugs | RareBugName;
  readonly quirk?: keyof typeof quirks;
  readonly patches?: readonly Patch[];
}

const layouts = {
  2018: { prefix: '..', isOnePackage: true, hasCondInstall: false },
  2021: { prefix: '6.824', isOnePackage: true, hasCondInstall: true },
  2025: { prefix: '6.5840', isOnePackage: false, hasCondInstall: false },
};

/** Writes the solution's files under `folder`, and returns the directory that contains `raft.go`. */
export async function writeSolution(
  folder: string,
  { year = 2025, bug, quirk, patches = [] }: SolutionOptions = {},
): Promise<string> {
  const files = await readLabRaft();
  if (bug !== undefined) applyPatch({ ...bugs, ...rareBugs }[bug], files);
  for (const patch of quirk === undefined ? [] : quirks[quirk]) applyPatch(patch, files);
  for (const patch of patches) applyPatch(patch, files);

  const raft = year === 2025 ? 'src/raft1' : 'src/raft';
  const output = new Map(
    [...files].map(([name, text]) => [`${raft}/${name}`, inLayout(layouts[year], name, text)]),
  );
  if (year === 2021) output.set('src/go.mod', 'module 6.824\n\ngo 1.15\n');
  if (year === 2025) output.set('src/go.mod', 'module 6.5840\n\ngo 1.22\n');
  for (const [path, text] of output) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  return join(folder, raft);
}

export function applyPatch({ file, changes }: Patch, files: Map<string, string>): void {
  for (const [from, to] of changes) {
    const text = files.get(file) ?? '';
    if (!text.includes(from)) throw new Error(`${file} no longer has: ${from}`);
    files.set(
      file,
      text.replace(from, () => to),
    );
  }
}
