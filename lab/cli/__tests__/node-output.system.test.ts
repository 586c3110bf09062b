/** A student's node votes twice. It also raises an exception in a thread, and survives that. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { writePythonSolution } from '../../teach/tutorial/testing/solution.ts';
import { directory, raftLab } from '../testdata/command-line.ts';

const handler = '    def on_request_vote(self, request: Json) -> Json:\n';

test('the lab quotes the exception with its line, and keeps the prints of the last attempt only', async () => {
  const cwd = join(directory, 'raises');
  const { file, source } = await writePythonSolution(cwd, '4.4');
  const [before = '', after = ''] = source.split(handler);
  expect(after).not.toBe('');
  const bug = [
    'import threading',
    'print("a debug print")',
    'thread = threading.Thread(target=lambda: request["candidateId"])',
    'thread.start()',
    'thread.join()',
    'self.voted_for = None',
  ]
    .map((statement) => `        ${statement}\n`)
    .join('');
  await writeFile(file, before + handler + bug + after + 'print("n1 starts")\n');
  const line = before.split('\n').length + 3;

  const { stdout, exitCode } = await raftLab(['verify', '--only', 'one-vote'], cwd);

  expect(exitCode).toBe(1);
  expect(stdout).toMatch(new RegExp(String.raw`KeyError: 'candidateId'.*\n.*raft\.py:${line}\b`));
  const output = await readFile(join(cwd, 'store/conformance/nodes/one-vote.log'), 'utf8');
  expect(output).toContain('a debug print');
  expect(output.match(/n1 starts/g)).toHaveLength(1);
});
