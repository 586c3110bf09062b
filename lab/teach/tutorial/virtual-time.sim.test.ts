/** Runs the Python and TypeScript starters in virtual time, with errors that are not about Raft. */
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../cli/testdata/command-line.ts';
import { writeSolution } from './testing/solution.ts';
import { describeBugs } from './testdata/virtual-time-tests.ts';

describeBugs();

test('verify passes the end of lab 1 for a node in the middle of lab 2', async () => {
  const cwd = await folder();
  await writeSolution('python', cwd, '2.1');
  const { stdout } = await raftLab(['verify', '--step', '1.4', '--json'], cwd);
  expect(JSON.parse(stdout)).toMatchObject({ exitCode: 0 });
});
