import { appendFile, chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { examined, fail, pass, smallRubric, submission, undecided } from '../testdata/small-class.ts';
import type { JobOutcome } from './job-outcome.ts';
import { Journal } from './journal.ts';

const ada = submission();
const jobs = new Map(['prepare', 'contract', 'reads/deposed/1'].map((job) => [job, `does ${job}`]));
const rubric = 'digest-of-then';

let folder: string;
let file: string;
let printed: string[];
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-unsigned-'));
  file = join(folder, 'journal.jsonl');
  printed = [];
  await writeFile(file, unsigned);
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const line = (job: string, outcome: JobOutcome, by = rubric): string =>
  `${JSON.stringify({ submission: ada.id, digest: ada.digest, rubric: by, cluster: 'process', job, ms: 7, outcome })}\n`;
const slow = { startMs: 8_000, silenceMs: 1_000, lagMs: 0 };
const calibrated = `${JSON.stringify({ cluster: 'process', workers: 1, calibrations: [slow] })}\n`;
const before = examined({ 'not-in-time': 'fail' });
if (before.verdict !== 'examined') throw new TypeError('expected a contract outcome');
const contract = {
  ...before,
  checks: before.checks.map((check) => ({ ...check, section: 'what-the-lab-believes' })),
};
const unsigned = [
  calibrated,
  line('prepare', pass),
  line('contract', contract),
  'no line\n',
  line('reads/deposed/1', undecided('lab')),
  line('reads/deposed/1', fail),
].join('');

const open = (formerRubric = rubric) =>
  Journal.open({
    path: file,
    key: Buffer.alloc(32, 1),
    circumstances: { jobs, cluster: 'process', formerRubric },
    logLine: (each) => printed.push(each),
  });

async function verdicts(formerRubric = rubric) {
  printed = [];
  await using journal = await open(formerRubric);
  return Object.fromEntries([...journal.progressOf(ada)].map(([job, { outcome }]) => [job, outcome.verdict]));
}
const all = { prepare: 'pass', contract: 'examined', 'reads/deposed/1': 'fail' };

test('the jobs of an unsigned journal count, and are signed once', async () => {
  {
    await using journal = await open();
    expect(journal.progressOf(ada).get('reads/deposed/1')).toEqual({
      outcome: fail,
      settled: true,
      attempts: 2,
      ms: 14,
      widening: 2,
    });
    expect(journal.progressOf(ada).get('contract')?.outcome).toMatchObject({
      checks: before.checks.map(() => ({ section: 'outcomes' })),
    });
  }
  expect(printed).toEqual([expect.stringMatching(/^4 .*journal\.jsonl\.unsigned/)]);
  expect(await readFile(`${file}.unsigned`, 'utf8')).toBe(unsigned);
  expect(await verdicts()).toEqual(all);
  expect(printed).toEqual([]);
});

test('unsigned lines after signed ones are ignored', async () => {
  await verdicts();
  await appendFile(file, line('reads/deposed/1', pass));
  expect(await verdicts()).toEqual(all);
  expect(printed).toEqual([expect.stringMatching(/^1 lines .*journal\.jsonl/)]);
});

test('a job that a later version reran keeps the later outcome', async () => {
  await writeFile(file, '');
  {
    await using journal = await open();
    await journal.begin({ cluster: 'process', rubric: smallRubric, submissions: [ada] });
    await journal.done(ada, 'reads/deposed/1', pass, { ms: 1, by: { worker: 'here', widening: 1 } });
  }
  await writeFile(file, unsigned + (await readFile(file, 'utf8')));
  expect(await verdicts()).toEqual({ ...all, 'reads/deposed/1': 'pass' });
  expect(printed).toEqual([expect.stringMatching(/^2 .*journal\.jsonl\.unsigned/)]);
});

test.each([
  ['for another rubric', () => Promise.resolve(), 'another', /--rubric.*--out/],
  ['that is world-writable', () => chmod(file, 0o666), rubric, /^(?!.*--rubric).*--out/],
  ['in a world-writable folder', () => chmod(folder, 0o777), rubric, /^(?!.*--rubric).*--out/],
])('an unsigned journal %s is rejected and left unchanged', async (_, spoil, formerRubric, message) => {
  await spoil();
  await expect(open(formerRubric)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(message),
  });
  expect(await readFile(file, 'utf8')).toBe(unsigned);
});

test('jobs from several rubrics each count for their own rubric', async () => {
  await appendFile(file, line('prepare', fail, 'another'));
  expect(await verdicts()).toEqual(all);
  expect(await verdicts('another')).toEqual({ prepare: 'fail' });
});
