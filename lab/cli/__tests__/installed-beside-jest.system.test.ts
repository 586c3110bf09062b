/** Installs the package into projects that already have some version of Jest. Needs access to an npm registry. */
import { writeFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { labVersion } from '../../support/lab-version.ts';
import { sharedPacks } from '../testdata/packs.ts';
import { run, runConclusively, succeed } from '../testdata/user-shell.ts';
import { sampled } from '../../support/testing/sampled.ts';

const usersTest = `const { startCluster } = require('raft-lab/jest');
test('a write is read', async () => {
  const cluster = await startCluster({ nodes: 1, cluster: 'process' });
  const client = cluster.client(await cluster.leader());
  await client.write('x', '1');
  await client.read('x');
  expect(await cluster.history()).toBeLinearizable();
}, 120_000);`;

test.each(sampled([29, 28, 30]))(
  'the package installs beside Jest %d, and runs a test in it',
  async (major) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-jest-'));
    const user = { cwd: folder.path };
    const tarball = join(sharedPacks(), `raft-lab-${labVersion()}.tgz`);
    const install = 'npm install --ignore-scripts --save-dev';
    succeed(`npm init --yes && ${install} jest@${major} && ${install} '${tarball}'`, user);
    expect(Number.parseInt(succeed('npx jest --version', user))).toBe(major);
    writeFileSync(join(folder.path, 'raft.test.js'), usersTest);
    expect(await runConclusively(() => run('npx jest', user))).toEqual({
      status: 0,
      output: expect.stringContaining('1 passed, 1 total'),
    });
  },
);
