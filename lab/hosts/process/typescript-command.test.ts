import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { withTypeScriptNode } from './typescript-command.ts';

test.each([
  ['main.ts', 'old', process.execPath],
  ['main.ts', 'new', 'node'],
  ['main.js', 'old', 'node'],
])('chooses the Node for %s if that on the PATH is %s', async (file, age, chosen) => {
  await using bin = await mkdtempDisposable(join(tmpdir(), 'raft-lab-node-'));
  await writeFile(join(bin.path, 'node'), `#!/bin/sh\ntest ${age} = new\n`, { mode: 0o755 });
  expect(await withTypeScriptNode(['node', file], '.', { PATH: bin.path })).toEqual([chosen, file]);
});
