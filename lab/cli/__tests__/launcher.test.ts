import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';

const checkout = mkdtempSync(join(tmpdir(), 'raft-lab-launcher-'));
afterAll(() => rmSync(checkout, { recursive: true }));

test("the launcher falls back to the system's Node if the pinned one cannot run, and rejects one that is too old", () => {
  for (const folder of ['node_modules/.bin', 'lab/cli', 'old'])
    mkdirSync(join(checkout, folder), { recursive: true });
  execFileSync('cp', [join(import.meta.dirname, '../../../raft-lab'), checkout]);
  writeFileSync(join(checkout, 'node_modules/.bin/node'), '#!/no/such/loader\n', { mode: 0o755 });
  writeFileSync(join(checkout, 'lab/cli/main.ts'), 'console.log("it runs")');
  const launch = (path: string) =>
    spawnSync(join(checkout, 'raft-lab'), { encoding: 'utf8', env: { PATH: `${path}:/usr/bin:/bin` } });
  expect(launch(dirname(process.execPath))).toMatchObject({ status: 0, stdout: 'it runs\n' });
  const old = '#!/bin/sh\nexit 1\n';
  writeFileSync(join(checkout, 'old/node'), old, { mode: 0o755 });
  expect(launch(join(checkout, 'old'))).toMatchObject({
    status: 4,
    stderr: expect.stringContaining('Node 26'),
  });
});

test('an install that fails exits with the code for a failure of the lab', () => {
  const root = join(checkout, 'offline');
  mkdirSync(root);
  execFileSync('cp', [join(import.meta.dirname, '../../../raft-lab'), root]);
  writeFileSync(join(root, 'Makefile'), 'node_modules/.installed-runtime:\n\t@echo ECONNREFUSED; false\n');
  expect(spawnSync(join(root, 'raft-lab'), { encoding: 'utf8' })).toMatchObject({
    status: 4,
    stderr: expect.stringContaining('ECONNREFUSED'),
  });
});

test('the launcher waits for a running install', async () => {
  const root = join(checkout, 'installing');
  mkdirSync(join(root, 'node_modules/.bin'), { recursive: true });
  execFileSync('cp', [join(import.meta.dirname, '../../../raft-lab'), root]);
  writeFileSync(join(root, '.installing'), `${process.pid}\n`);
  const launcher = spawn(join(root, 'raft-lab'));
  const exited = once(launcher, 'exit');
  await once(launcher.stderr, 'data');
  writeFileSync(join(root, 'node_modules/.bin/node'), '#!/bin/sh\n', { mode: 0o755 });
  rmSync(join(root, '.installing'));
  expect(await exited).toEqual([0, null]);
});
