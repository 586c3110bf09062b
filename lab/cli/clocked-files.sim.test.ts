import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from './testdata/command-line.ts';

const fileOf = (name: string): string => join(import.meta.dirname, `../scenario/catalogue/${name}.scenario`);
const files = ['persistence/granted-vote', 'election/first-leader'].map(fileOf);

test('each file is a test, and the saved failure is replayed on the same mutant', async () => {
  const cwd = await folder();
  expect(await raftLab(['test', '--mutant', 'forgets-vote', '--plan', ...files], cwd)).toMatchObject({
    exitCode: 1,
  });
  const junit = await readFile(join(cwd, 'store/junit.xml'), 'utf8');
  expect(junit.match(/<testcase|<failure|<error/g)).toEqual(['<testcase', '<failure', '<testcase']);
  const replay = ['replay', 'store/replay-granted-vote/failed.scenario'];
  expect(await raftLab(replay, cwd)).toMatchObject({ exitCode: 1 });
  expect(await raftLab([...replay, '--reference'], cwd)).toMatchObject({ exitCode: 0 });
});

test('a real node that cannot be stepped gets no pass', async () => {
  const { exitCode, stderr } = await raftLab(['test', '--cmd', 'true', '--plan', ...files], await folder());
  expect([exitCode, stderr.includes('PASS')]).toEqual([3, false]);
});
