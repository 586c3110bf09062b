/** A student's node votes twice. It also raises an exception in a thread, and survives that. */
import { execFileSync } from 'node:child_process';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { directory, raftLab } from './testdata/command-line.ts';

const examples = join(import.meta.dirname, '../../examples');
const handler = '    def request_vote(self, request: Json) -> Json:\n';

test('the lab quotes the exception with its line, and keeps the prints of the last attempt only', async () => {
  const cwd = join(directory, 'raises');
  await cp(join(examples, 'starters/python'), cwd, { recursive: true });
  execFileSync('git', ['apply', join(examples, 'solved/python.patch')], { cwd });
  const [before = '', after = ''] = (await readFile(join(cwd, 'node.py'), 'utf8')).split(handler);
  expect(after).not.toBe('');
  const bug = [
    'print("a debug print")',
    'thread = threading.Thread(target=lambda: request["candidateId"])',
    'thread.start()',
    'thread.join()',
    'self.vote = None',
  ]
    .map((statement) => `        ${statement}\n`)
    .join('');
  await writeFile(join(cwd, 'node.py'), before + handler + bug + after);
  const line = before.split('\n').length + 2;

  const { stdout, exitCode } = await raftLab(['rules', '--only', 'one-vote'], cwd);

  expect(exitCode).toBe(1);
  expect(stdout).toMatch(new RegExp(String.raw`KeyError: 'candidateId'.*\n.*node\.py:${line}\b`));
  const output = await readFile(join(cwd, /^ +output +(.*)$/m.exec(stdout)?.[1] ?? ''), 'utf8');
  expect(output).toContain('a debug print');
  expect(output.match(/n1 serves/g)).toHaveLength(1);
}, 120_000);
