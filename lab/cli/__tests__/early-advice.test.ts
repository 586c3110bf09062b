/** Input that would not do what the user means is pointed out before any node starts. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../testdata/command-line.ts';

async function complaintAbout(file: string, text: string, command: string): Promise<string> {
  const cwd = await folder();
  await writeFile(join(cwd, file), text);
  const { exitCode, stderr } = await raftLab(command.split(' '), cwd);
  expect(exitCode).toBe(64);
  return stderr;
}

const testFile = 'test --cmd no-such-program --cluster process --plan a.scenario';

test('an adapter in the place of a folder is pointed to --adapter', async () => {
  expect(await complaintAbout('store.yaml', '', 'verify store.yaml')).toContain('--adapter store.yaml');
});

test('a latency above its limit is refused with its line', async () => {
  expect(await complaintAbout('a.scenario', 'write x\nlatency 100ms', testFile)).toMatch(
    /a\.scenario:2: .*at most/,
  );
});

test('a flag that the file overrides is reported', async () => {
  const stderr = await complaintAbout('a.scenario', 'nodes 3\nwrite x', `${testFile} --nodes 5 --seed 1`);
  expect(stderr.match(/--\w+(?= has no effect)/g)).toEqual(['--nodes']);
});
