/** Every way to install the lab. Needs access to an npm registry. */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { describeInstalled } from '../testdata/installed-tests.ts';
import { checkout, createCheckout, directory, root, tarball } from '../testdata/scratch-checkout.ts';
import { succeed, userEnvironment } from '../testdata/user-shell.ts';
import { expectPlayground } from '../testdata/visit-playground.ts';

beforeAll(() => createCheckout('checker-branch package-branch'));

test('a checkout runs the lab without the tools for tests, checks and the site', async () => {
  succeed('./raft-lab verify --reference --only one-vote', { cwd: checkout });
  await expectPlayground('./raft-lab', { cwd: checkout, env: userEnvironment() });
  succeed('make playground', { cwd: checkout });
  const tools = ['jest', '@jest', 'eslint', 'vitepress'];
  expect(tools.filter((name) => existsSync(join(checkout, 'node_modules', name)))).toEqual([]);
});

test('the branch "package" installs the same files as the tarball', () => {
  const cwd = join(directory, 'from-branch');
  mkdirSync(cwd);
  succeed(`npm install --prefix . 'git+file://${checkout}#package'`, {
    cwd,
    // Saves compiling the optional native code.
    env: { NODE_GYP_FORCE_PYTHON: 'false' },
  });
  const packed = succeed(`tar -tzf '${tarball('raft-lab')}'`, { cwd })
    .trim()
    .split('\n');
  const isInstalled = (file: string): boolean =>
    existsSync(join(cwd, file.replace(/^package/, 'node_modules/raft-lab')));
  expect(packed.filter((file) => !isInstalled(file))).toEqual([]);
  succeed('npx raft-lab verify --reference --only one-vote', { cwd });
});

describeInstalled();

test('installing only the runtime removes no tools', () => {
  const commands = succeed('make --dry-run --always-make node_modules/.installed-runtime', { cwd: root });
  const install = commands.split('\n').find((line) => line.includes('npm '));
  const output = succeed(`${install} --dry-run --json`, { cwd: root });
  // npm lists the planned changes as text before the JSON.
  expect(JSON.parse(output.slice(output.indexOf('{')))).toMatchObject({ remove: [] });
});
