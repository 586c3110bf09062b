/** `grade` and `merge` open their folder in the same way. These tests merge, because that starts no process. */
import { execFileSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect } from '@jest/globals';
import { testOnLinux } from '../../../support/testing/test-with.ts';
import { merge } from '../merge/merge.ts';
import { smallRubric, submission } from '../testdata/small-class.ts';
import { keyVariable } from './journal-key.ts';
import { beginGrading } from './journal.ts';

const testGrading = testOnLinux('grading');
const logLine = (): void => undefined;

let directory: string;
const at = (...path: string[]): string => join(directory, ...path);
const git = (...args: string[]): string => execFileSync('git', args, { cwd: at('course'), encoding: 'utf8' });
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-grades-folder-'));
  process.env[keyVariable] = 'k'.repeat(32);
  await mkdir(at('course'));
  git('init', '--quiet');
});
afterEach(async () => {
  delete process.env.RAFT_LAB_JOURNAL_KEY;
  await rm(directory, { recursive: true, force: true });
});

const out = (...path: string[]): string => at('course/out', ...path);
async function mergeIntoOut(): Promise<void> {
  {
    await using cleanup = new AsyncDisposableStack();
    const gradedClass = { cluster: 'process', rubric: smallRubric, submissions: [submission()] } as const;
    await beginGrading(cleanup, at('share'), gradedClass, logLine);
  }
  await merge([at('share')], out(), logLine);
}

async function writeInOut(name: string, text: string): Promise<void> {
  await mkdir(dirname(out(name)), { recursive: true });
  await chmod(out(), 0o755);
  await writeFile(out(name), text);
}

const isOpen = async (path: string): Promise<boolean> => ((await stat(path)).mode & 0o077) !== 0;
const untracked = (): string => git('status', '--porcelain', '--untracked-files=all');

testGrading.each<[string, () => Promise<unknown>]>([
  ['a new folder', () => Promise.resolve()],
  ['an empty folder', () => mkdir(out(), { mode: 0o755 })],
  [
    'an open folder of grades',
    () =>
      mergeIntoOut().then(() => Promise.all([chmod(out(), 0o755), rm(out('.gitignore'), { force: true })])),
  ],
])('%s is closed to other accounts, and ignored by git', async (_, prepare) => {
  await prepare();
  await mergeIntoOut();
  expect([await isOpen(out()), untracked()]).toEqual([false, '']);
});

testGrading(
  "a student's result keeps the usual mode, so that a platform's account can read a copy",
  async () => {
    await mergeIntoOut();
    await writeFile(at('usual'), '');
    expect((await stat(out('submissions/ada/results.json'))).mode).toBe((await stat(at('usual'))).mode);
  },
);

testGrading(
  "a folder with the user's files stays open, and only the lab's are closed and ignored",
  async () => {
    await writeInOut('notes.txt', 'Mine.');
    await writeInOut('.gitignore', '*.tmp');
    await mergeIntoOut();
    await mergeIntoOut();
    const names = (await readdir(out())).filter((name) => !['notes.txt', '.gitignore'].includes(name));
    expect(names).toEqual(expect.arrayContaining(['grades.csv', 'journal.jsonl', 'submissions']));
    for (const name of names) expect([name, await isOpen(out(name))]).toEqual([name, false]);
    expect([await isOpen(out()), untracked()]).toEqual([true, '?? out/.gitignore\n?? out/notes.txt\n']);
    expect((await readFile(out('.gitignore'), 'utf8')).match(/^\*\.tmp$|grades\.csv/gm)).toHaveLength(2);
  },
);

testGrading('an empty folder for all accounts, like /tmp, stays open', async () => {
  await mkdir(out());
  await chmod(out(), 0o1777);
  await mergeIntoOut();
  expect([await isOpen(out()), await isOpen(out('grades.csv'))]).toEqual([true, false]);
});

testGrading.each([
  'index.html',
  'grades.csv',
  'junit.xml',
  'journal.jsonl',
  'work/thesis.tex',
  'submissions/ada/index.html',
  'calibration/1/plan.json',
])("a user's own %s is not touched", async (name) => {
  await writeInOut(name, 'Mine.');
  const [top = ''] = name.split('/');
  await expect(mergeIntoOut()).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(top),
  });
  expect([await readdir(out()), await readFile(out(name), 'utf8')]).toEqual([[top], 'Mine.']);
});

testGrading('a folder whose record was deleted to start again is still known by its gradebook', async () => {
  await mergeIntoOut();
  await rm(out('journal.jsonl'));
  await expect(mergeIntoOut()).resolves.toBeUndefined();
});
