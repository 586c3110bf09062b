/** A student cannot declare a failure as expected. */
import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { writeClass } from '../../teach/grade/testdata/write-class.ts';
import { folder, main, raftLab } from '../testdata/command-line.ts';

const file = 'expected-failures.yaml';
const accept = ['--expected-failures', file];

test('grade and verify --rubric ignore a file of expected failures in a submission', async () => {
  const cwd = await folder();
  const [mutant, name] = ['votes-for-any-log', 'newer-last-term-wins'];
  const item = { name: 'votes', points: 1, says: 'Votes.', rules: [name] };
  const rubric = {
    version: 1,
    title: 'Small',
    parts: [{ name: 'election', says: 'Elects.', items: [item] }],
  };
  await writeClass(cwd, { ada: { name: 'Ada', mutant } }, JSON.stringify(rubric));
  const submission = join(cwd, 'class/ada');
  await writeFile(join(submission, file), JSON.stringify([{ case: name, reason: 'Hard to fix.' }]));
  const node = ['--mutant', mutant, '--cluster', 'process', '--out', '../../store'];
  expect(await raftLab(['verify', ...node, '--only', name, ...accept], submission)).toMatchObject({
    exitCode: 0,
  });

  const byRubric = ['verify', ...node, '--rubric', '../../rubric.yaml'];
  expect(await raftLab(byRubric, submission)).toMatchObject({ exitCode: 1 });
  expect(await raftLab([...byRubric, ...accept], submission)).toMatchObject({ exitCode: 64 });
  const grade = ['grade', 'class', '--rubric', 'rubric.yaml', '--cluster', 'process'];
  const env = { ...process.env, XDG_STATE_HOME: cwd };
  spawnSync(process.execPath, ['--conditions=raft-lab:source', main, ...grade], { cwd, env });
  expect(JSON.parse(await readFile(join(cwd, 'grades/submissions/ada/results.json'), 'utf8'))).toMatchObject({
    score: 0,
    tests: [{ status: 'failed', output: expect.stringContaining(name) }],
  });
});
