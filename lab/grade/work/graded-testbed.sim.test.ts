/** When grading lets a starter run in virtual time, and with which rights. */
import { spawnSync } from 'node:child_process';
import { appendFile, mkdtempDisposable, readFile, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { manifestSchema } from '../../formats/manifest.ts';
import { giveToSandboxUser, isRoot, sandboxUserOf } from '../../os/sandbox-user.ts';
import { writeSolution } from '../../tutorial/testing/solution.ts';
import { whyStarterIsReal } from './graded-testbed.ts';

async function submission(change: (path: (name: string) => string) => Promise<unknown>) {
  const folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-graded-'));
  await writeSolution('python', folder.path, '1.4');
  const path = (name: string): string => join(folder.path, name);
  await change(path);
  const manifest = manifestSchema.parse(JSON.parse(await readFile(path('raft-lab.json'), 'utf8')));
  if (isRoot()) await giveToSandboxUser(folder.path);
  return Object.assign(folder, { whyReal: await whyStarterIsReal(manifest, 'process', folder.path) });
}

const replace = async (file: string, from: string, to: string) =>
  writeFile(file, (await readFile(file, 'utf8')).replaceAll(from, to));

test.each<[string, Parameters<typeof submission>[0], string | undefined]>([
  ['the line endings of Windows', (path) => replace(path('simulation/node.py'), '\n', '\r\n'), undefined],
  [
    'an edited simulation',
    (path) => appendFile(path('simulation/node.py'), 'pass\n'),
    'simulation/node.py differs',
  ],
  [
    'an edited journal',
    (path) => appendFile(path('plumbing/journal.py'), 'pass\n'),
    'plumbing/journal.py differs',
  ],
  [
    'another command',
    (path) => replace(path('raft-lab.json'), 'simulate.py', 'other.py'),
    'not those of a starter',
  ],
  ['a sleep', (path) => appendFile(path('raft.py'), 'import time\ntime.sleep(0)\n'), 'raft.py:'],
  [
    'a source outside its folder',
    async (path) => {
      await symlink(import.meta.filename, path('linked.py'));
      await replace(path('raft-lab.json'), '"raft.py"', '"linked.py"');
    },
    'no source file of the submission',
  ],
])('a starter with %s', async (_, change, reason) => {
  await using graded = await submission(change);
  expect(graded.whyReal).toEqual(reason && expect.stringContaining(reason));
});

test('a graded guest has the rights of its submission, and leaves no process behind', async () => {
  const probe = [
    'import os, subprocess',
    'child = subprocess.Popen(["sleep", "100"], start_new_session=True)',
    'open("seen", "w").write(f"{os.getuid()} {child.pid}")',
  ];
  await using graded = await submission(async (path) => {
    await writeFile(path('probe.py'), probe.join('\n'));
    await appendFile(path('raft.py'), 'import probe\n');
  });
  expect(graded.whyReal).toBeUndefined();
  const [uid, pid] = (await readFile(join(graded.path, 'seen'), 'utf8')).split(' ').map(Number);
  expect(uid).toBe((await sandboxUserOf(graded.path))?.uid ?? process.getuid?.());
  expect(uid).not.toBe(0);
  expect(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout).not.toMatch(
    /^[RS]/,
  );
});
