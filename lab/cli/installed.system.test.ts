/**
 * Installs Raft Lab from the tarball of `make pack` with the command in docs/test/jest.md, and the checker from its branch,
 * and tests them with Node.js 20. The soak test adds Node.js 22 and 24, the branch `package`, and a git
 * URL that has to be built. Needs access to an npm registry.
 */
import { beforeAll, expect, test } from '@jest/globals';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { nodes } from './testdata/nodes.ts';
import { sharedPacks } from './testdata/packs.ts';
import { succeed } from './testdata/user-shell.ts';
import { root, checkout, createCheckout, sources, describeInstalled } from './testdata/installed-tests.ts';

beforeAll(() => {
  cpSync(sharedPacks(), join(checkout, '.cache/packs'), { recursive: true });
  createCheckout('checker-branch --assume-old=pack');
});

test('installing only the runtime removes no tools', () => {
  const commands = succeed('make --dry-run --always-make node_modules/.installed-runtime', { cwd: root });
  const install = commands.split('\n').find((line) => line.startsWith('npm '));
  const output = succeed(`${install} --dry-run --json`, { cwd: root });
  // npm lists the planned changes as text before the JSON.
  expect(JSON.parse(output.slice(output.indexOf('{')))).toMatchObject({ remove: [] });
});

describeInstalled(sources.slice(0, 1), nodes.slice(-1));
