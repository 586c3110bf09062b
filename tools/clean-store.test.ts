/** Runs `make clean` in a scratch folder that links to the Makefile and its scripts. */
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { mkdir, mkdtempDisposable, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { labRoot } from '../lab/support/lab-root.ts';

const plan = '{ "version": 1, "seed": 1 }';
const run = { 'store/20270101T000000-run/plan.json': plan, 'store/20270101T000000-run/history.jsonl': '{}' };

/** Returns the files that are left. */
async function clean(files: Readonly<Record<string, string>>): Promise<string[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-clean-'));
  const cwd = folder.path;
  await mkdir(join(cwd, 'tools'));
  for (const name of ['Makefile', 'bench', 'tools/clean-store.ts'])
    await symlink(join(labRoot, name), join(cwd, name));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(cwd, name)), { recursive: true });
    await writeFile(join(cwd, name), text);
  }
  await symlink('20270101T000000-run', join(cwd, 'store/latest'));
  execFileSync('make', ['clean'], { cwd, env: { ...process.env, MAKEFLAGS: '' } });
  const left = globSync('{store,dist}{,/**}', { cwd, withFileTypes: true });
  const paths = left.map(({ parentPath, name }) => join(parentPath, name).slice(cwd.length + 1));
  return paths.filter((path) => !paths.some((other) => other.startsWith(`${path}/`))).toSorted();
}

test('runs and build output are deleted, with their folders', async () => {
  expect(await clean({ ...run, 'store/.gitignore': '*\n', 'dist/index.js': '' })).toEqual([]);
});

test("grades stay with their evidence, and so do the user's files", async () => {
  const kept = {
    'store/20270101T000000-run/notes.txt': 'Mine.',
    'store/dist/mine.js': 'Mine.',
    'store/fall/week-1/journal.jsonl': '{"class":{}}',
    'store/fall/week-1/submissions/ada/runs/1/plan.json': plan,
    'store/summary.md': 'Mine.',
  };
  expect(await clean({ ...run, ...kept })).toEqual(Object.keys(kept));
});
