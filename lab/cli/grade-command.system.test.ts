/** Tests `grade --list`, `grade --single` and `grade merge` without starting any node. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { classFolder, raftGo, zipOf } from '../teach/grade/submission/testdata/class-folder.ts';

const folder = classFolder();
const timeoutMs = 600_000;

const grade = (...flags: string[]) => run(folder.path(), '--out', folder.path('../grades'), ...flags);

function run(...args: string[]) {
  const lab = ['--conditions=raft-lab:source', join(import.meta.dirname, 'main.ts')];
  const env = { ...process.env, XDG_STATE_HOME: folder.path('../state') };
  const options = { env, cwd: folder.path('..'), encoding: 'utf8', timeout: timeoutMs } as const;
  return spawnSync(process.execPath, [...lab, 'grade', ...args], options);
}

test('--list names the submissions, writes nothing, and exits with 3 if one cannot be graded', async () => {
  await folder.write({ 'a.zip': zipOf({ 'raft.go': raftGo() }), 'b.7z': '', 'notes.txt': '' });
  const { stdout, status } = grade('--list');
  expect(stdout).toMatch(/a\.zip\/raft\.go.*b\.7z.*notes\.txt/s);
  expect(status).toBe(3);
  expect(existsSync(folder.path('../grades'))).toBe(false);
});

test('--single produces one grade, and every output names the selected and the ignored manifest', async () => {
  await folder.write({ 'node/raft-lab.json': '{}', 'old/raft-lab.json': '{}', 'report/design.md': '' });
  const { stdout, stderr } = grade('--single');
  expect(await readdir(folder.path('../grades/submissions'))).toEqual(['class']);
  const output = (name: string) => readFile(folder.path(`../grades/submissions/class/${name}`), 'utf8');
  for (const text of [stderr, stdout, await output('results.json'), await output('index.html')])
    expect(text).toMatch(/class\/node\/raft-lab\.json.*class\/old\/raft-lab\.json/s);
});

test('merge obeys --out and --overrides', async () => {
  await folder.write({ 'ada.zip': 'damaged' });
  run('class/ada.zip', '--single', '--out', 'share');
  await writeFile(
    folder.path('../overrides.yaml'),
    'submissions: { ada.zip: { digest: unread, review: Checked. } }',
  );
  expect(run('merge', 'share', '--out', 'all', '--overrides', 'overrides.yaml')).toMatchObject({
    status: 0,
  });
  expect(await readFile(folder.path('../all/grades.csv'), 'utf8')).toContain('Checked.');
});
