/** @background */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from './testdata/command-line.ts';

const history = gzipSync(
  '{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value 1}\n',
);

test.concurrent.each([
  ['reads a gzipped history', ['history.edn.gz'], ['history.edn.gz', '--model', 'register'], 1, 'illegal'],
  ['asks the user to unpack an archive', ['run.tar.gz'], ['run.tar.gz'], 64, 'Unpack'],
])('%s', async (_name, files, args, code, expected) => {
  const cwd = await folder();
  for (const file of files) {
    await mkdir(dirname(join(cwd, file)), { recursive: true });
    await writeFile(join(cwd, file), history);
  }
  const { exitCode, stdout, stderr } = await raftLab(['check', ...args], cwd);
  expect([exitCode, stdout + stderr]).toEqual([code, expect.stringContaining(expected)]);
});
