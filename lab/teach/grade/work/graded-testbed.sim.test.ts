/** When grading lets a starter run in virtual time, and with which rights. */
import { existsSync } from 'node:fs';
import { appendFile, chmod, mkdtempDisposable, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { manifestSchema } from '../../../formats/manifest.ts';
import { hasInEnvironment, livingProcesses } from '../../../os/proc.ts';
import { writeSolution } from '../../tutorial/testing/solution.ts';
import { prepare } from './prepare.ts';

async function submission(change: (path: (name: string) => string) => Promise<unknown>) {
  const folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-graded-'));
  await chmod(folder.path, 0o711);
  const [source, copy] = [join(folder.path, 'ada'), join(folder.path, 'work/ada')];
  await writeSolution('python', source, '1.4');
  const path = (name: string): string => join(source, name);
  await change(path);
  const manifest = manifestSchema.parse(JSON.parse(await readFile(path('raft-lab.json'), 'utf8')));
  const task = { kind: 'prepare', log: 'build.log', cluster: 'process', buildSeconds: 60 } as const;
  const outcome = await prepare(
    { ...task, submission: { id: 'ada', digest: '', manifest }, simulation: { folder: copy } },
    { source, copy, outputs: folder.path },
    new AbortController().signal,
  );
  return Object.assign(folder, { copy, outcome });
}

const replace = async (file: string, from: string | RegExp, to: string) =>
  writeFile(file, (await readFile(file, 'utf8')).replaceAll(from, to));

test.each<[string, Parameters<typeof submission>[0], string[]]>([
  ['the line endings of Windows', (path) => replace(path('simulation/node.py'), '\n', '\r\n'), []],
  [
    'an edited simulation',
    (path) => appendFile(path('simulation/node.py'), 'exit(1)\n'),
    ['simulation/node.py'],
  ],
  ['another command', (path) => replace(path('raft-lab.json'), 'python3', 'py'), ['raft-lab.json']],
  [
    'no simulation, as in earlier releases',
    async (path) => {
      for (const name of ['simulation', 'simulate.py']) await rm(path(name), { recursive: true });
      await replace(path('raft-lab.json'), /"simulation".*/g, '');
    },
    [],
  ],
])('a starter with %s is graded in virtual time', async (_, change, edited) => {
  await using graded = await submission(change);
  expect(graded.outcome).toMatchObject({ verdict: 'pass', isSimulated: true, plumbing: { edited } });
});

test.each([
  ['needs its edit of the plumbing', 'from plumbing.journal import MINE', "crashes with the lab's plumbing"],
  ['sleeps', 'import time\ntime.sleep(0)', 'raft.py:'],
])('a starter that %s is graded as submitted, in real time', async (_, code, reason) => {
  await using graded = await submission(async (path) => {
    await appendFile(path('plumbing/journal.py'), 'MINE = 1\n');
    await appendFile(path('raft.py'), `${code}\n`);
  });
  expect(graded.outcome).toMatchObject({ verdict: 'pass', whyRealTime: expect.stringContaining(reason) });
  expect(await readFile(join(graded.copy, 'plumbing/journal.py'), 'utf8')).toContain('MINE');
});

test('a starter whose helper reads the real clock is graded in real time', async () => {
  await using graded = await submission((path) =>
    writeFile(path('timer.py'), 'import time\nnow = time.monotonic\n'),
  );
  expect(graded.outcome.whyRealTime).toContain('timer.py:2');
});

test('a graded guest runs in the sandbox, and leaves no process behind', async () => {
  const mark = `guest-of-${process.pid}`;
  // A starter with edited plumbing is graded in real time if its guest exits, as after a failed assertion.
  const probe = (path: (name: string) => string) => [
    'import os, subprocess',
    `subprocess.Popen(["sleep", "100"], start_new_session=True, env={**os.environ, "LEFT": "${mark}"})`,
    'assert os.getuid() != 0',
    `assert not os.path.exists(${JSON.stringify(path('raft.py'))})`,
    'open("seen", "w").close()',
  ];
  await using graded = await submission(async (path) => {
    await writeFile(path('probe.py'), probe(path).join('\n'));
    await appendFile(path('raft.py'), 'import probe\n');
    await appendFile(path('plumbing/journal.py'), 'MINE = 1\n');
  });
  expect(graded.outcome.isSimulated).toBe(true);
  expect(existsSync(join(graded.copy, 'seen'))).toBe(false);
  expect(livingProcesses().filter(({ pid }) => hasInEnvironment(pid, `LEFT=${mark}`))).toEqual([]);
});
