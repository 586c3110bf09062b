import { appendFile, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { examined, fail, pass, smallRubric, submission, undecided } from '../testdata/small-class.ts';
import { journalKey } from './journal-key.ts';
import { ownVersion } from './journal-lines.ts';
import { Journal } from './journal.ts';
import { openSignedLines } from './signed-lines.ts';

let directory: string;
let file: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-journal-'));
  file = join(directory, 'journal.jsonl');
  printed = [];
});
afterEach(() => rm(directory, { recursive: true, force: true }));

/** Maps each job key to the digest of the job's definition. Readable strings stand in for real digests. */
const jobs = new Map(
  ['prepare', 'contract', 'reads/deposed/1', 'reads/fresh/1', 'a', 'b'].map((job) => [job, `does ${job}`]),
);
const usual = { jobs, cluster: 'process' };
const took = (ms: number, widening = 1) => ({ ms, by: { worker: 'here', widening } });
const ada = submission();

const ours = Buffer.alloc(32, 1);
let printed: string[];
const open = (circumstances: Partial<typeof usual> = {}, key = ours) =>
  Journal.open({
    path: file,
    key,
    circumstances: { ...usual, ...circumstances },
    logLine: (line) => printed.push(line),
  });

async function reopened(circumstances: Partial<typeof usual> = {}, key = ours) {
  printed = [];
  await using journal = await open(circumstances, key);
  return {
    of: (student = ada) =>
      Object.fromEntries(
        [...journal.progressOf(student)].map(([job, tried]) => [job, tried.outcome.verdict]),
      ),
    tried: (job: string) => journal.progressOf(ada).get(job),
  };
}

async function filled(): Promise<void> {
  await using journal = await open();
  await Promise.all([
    journal.done(ada, 'prepare', pass, took(10)),
    journal.done(ada, 'contract', examined(), took(20)),
    journal.done(ada, 'reads/deposed/1', fail, took(30.4, 1.5)),
  ]);
}

test('finished jobs are restored when the journal is reopened', async () => {
  await filled();
  const again = await reopened();
  expect(again.of()).toEqual({ prepare: 'pass', contract: 'examined', 'reads/deposed/1': 'fail' });
  expect(again.tried('reads/deposed/1')).toEqual({
    outcome: fail,
    settled: true,
    attempts: 1,
    ms: 30,
    widening: 1.5,
  });
});

describe('a recorded job', () => {
  beforeEach(filled);

  test('is ignored if the rubric changed it, while the other jobs still count', async () => {
    const changed = new Map([...jobs, ['reads/deposed/1', 'does something else']]);
    expect((await reopened({ jobs: changed })).of()).toEqual({ prepare: 'pass', contract: 'examined' });
    await using journal = await open({ jobs: changed });
    expect(journal.wasGradedBefore(ada)).toBe(true);
  });

  test('is ignored for another cluster or a changed submission', async () => {
    expect((await reopened({ cluster: 'docker' })).of()).toEqual({});
    expect((await reopened()).of({ ...ada, digest: 'other' })).toEqual({});
    expect((await reopened()).of({ ...ada, id: 'eve' })).toEqual({});
  });

  test('distinguishes a resubmission from a new submission', async () => {
    await using journal = await open();
    expect(
      [ada, { ...ada, digest: 'other' }, { ...ada, id: 'eve' }].map((record) =>
        journal.wasGradedBefore(record),
      ),
    ).toEqual([false, true, false]);
  });
});

test('a torn last line is reported and discarded, and does not corrupt the next line', async () => {
  await filled();
  const whole = await readFile(file, 'utf8');
  await writeFile(file, whole.slice(0, -25));
  expect((await reopened()).of()).toEqual({ prepare: 'pass', contract: 'examined' });
  expect(printed).toEqual([expect.stringMatching(/last line of .*journal\.jsonl/)]);
  {
    await using journal = await open();
    await journal.done(ada, 'reads/fresh/1', pass, took(5));
  }
  expect((await reopened()).of()).toEqual({ prepare: 'pass', contract: 'examined', 'reads/fresh/1': 'pass' });
  expect(printed).toEqual([]);
});

test('a torn line that may have held overrides says how to restore them', async () => {
  await filled();
  await appendFile(file, '{"class":{"cluster":"pro');
  await reopened();
  expect(printed).toEqual([expect.stringContaining('--overrides')]);
});

test('a last line that lacks only its line break is kept', async () => {
  await filled();
  await writeFile(file, (await readFile(file, 'utf8')).trimEnd());
  {
    await using journal = await open();
    await journal.done(ada, 'reads/fresh/1', pass, took(5));
  }
  expect([Object.keys((await reopened()).of()).length, printed]).toEqual([4, []]);
});

describe('a signed line that this version cannot read', () => {
  async function appendSigned(line: object): Promise<void> {
    await filled();
    await using lines = await openSignedLines(file, ours);
    await lines.append(JSON.stringify(line));
  }

  test('is reported if it records a job, which then has no result', async () => {
    await appendSigned({
      submission: 'ada',
      digest: 'digest',
      lab: ownVersion(),
      job: 'a',
      outcome: { verdict: 'splendid' },
    });
    expect((await reopened()).of()).not.toHaveProperty('a');
    expect(printed).toEqual([expect.stringMatching(/journal\.jsonl.* a of ada/)]);
  });

  const curved = { lab: ownVersion(), cluster: 'process', rubric: smallRubric, submissions: [], curve: 2 };

  test('is reported if it records a class', async () => {
    await appendSigned({ class: curved });
    await reopened();
    expect(printed).toEqual([expect.stringContaining('curve')]);
  });

  test('stops the grading if it may hold overrides', async () => {
    await appendSigned({ class: { ...curved, decisions: [{ submission: 'ada', recordedMs: 1 }] } });
    await expect(open()).rejects.toMatchObject({ code: 'usage', message: expect.stringContaining('curve') });
  });
});

describe('a line that the grader did not write', () => {
  const forged = `${JSON.stringify({ submission: 'ada', digest: ada.digest, cluster: 'process', job: 'reads/deposed/1', content: 'does reads/deposed/1', ms: 1, worker: 'here', widening: 1, outcome: pass })}\n`;
  beforeEach(filled);

  test('is ignored, with a warning', async () => {
    await appendFile(file, `${forged}nonsense\n`);
    expect((await reopened()).of()).toHaveProperty('reads/deposed/1', 'fail');
    expect(printed).toEqual([expect.stringMatching(/^2 lines .*journal\.jsonl/)]);
    {
      await using journal = await open();
      await journal.done(ada, 'reads/fresh/1', pass, took(5));
    }
    expect((await reopened()).of()).toMatchObject({ 'reads/deposed/1': 'fail', 'reads/fresh/1': 'pass' });
  });

  test('is detected by a different key, or by a missing predecessor', async () => {
    expect((await reopened({}, Buffer.alloc(32, 2))).of()).toEqual({});
    expect(printed).toEqual([expect.stringMatching(/^3 lines/)]);
    const lines = (await readFile(file, 'utf8')).split('\n');
    await writeFile(file, [lines[0], lines[2], ''].join('\n'));
    expect((await reopened()).of()).toEqual({ prepare: 'pass' });
    expect(printed).toEqual([expect.stringMatching(/^1 lines/)]);
  });

  test('is detected during grading, and reported once', async () => {
    {
      await using journal = await open();
      await appendFile(file, forged);
      await journal.done(ada, 'reads/fresh/1', pass, took(5));
      expect(printed).toEqual([expect.stringMatching(/journal\.jsonl.*--cluster docker/)]);
      await appendFile(file, forged);
    }
    expect(printed).toHaveLength(1);
    expect((await reopened()).of()).toMatchObject({ 'reads/deposed/1': 'fail', 'reads/fresh/1': 'pass' });
    expect(printed).toEqual([expect.stringMatching(/^2 lines/)]);
  });
});

test('the key is generated once, and only its owner can read it', async () => {
  const environment = { XDG_STATE_HOME: join(directory, 'state') };
  const keys = await Promise.all([journalKey(environment), journalKey(environment)]);
  expect(keys[0]).toEqual(keys[1]);
  expect(await journalKey(environment)).toEqual(keys[0]);
  expect((await stat(join(directory, 'state/raft-lab/journal-key'))).mode & 0o777).toBe(0o600);
  await expect(journalKey({ XDG_STATE_HOME: '/dev/null' })).rejects.toThrow('XDG_STATE_HOME');
});

test('a key from the environment overrides the user’s key, and is rejected if it is too short', async () => {
  const key = 'x'.repeat(32);
  expect(await journalKey({ RAFT_LAB_JOURNAL_KEY: key })).toEqual(Buffer.from(key));
  await expect(journalKey({ RAFT_LAB_JOURNAL_KEY: '' })).rejects.toThrow(/RAFT_LAB_JOURNAL_KEY.* 0 .* 32\b/);
});

test('the class is recorded when grading starts, and again only if it has changed', async () => {
  const written = async () => (await readFile(file, 'utf8')).split('\n').length - 1;
  const gradedClass = { cluster: 'process', rubric: smallRubric, submissions: [ada] } as const;
  for (const expected of [1, 1]) {
    await using journal = await open();
    await journal.begin(gradedClass);
    expect(await written()).toBe(expected);
  }
  await using journal = await open();
  await journal.begin({ ...gradedClass, submissions: [ada, submission({}, 'eve')] });
  expect(await written()).toBe(2);
  // The replay commands of a merged class name this folder.
  expect(await readFile(file, 'utf8')).toContain(ada.directory);
});

test('an inconclusive job is settled by its third attempt, or earlier by a conclusive one', async () => {
  await using journal = await open();
  const tried = () => journal.progressOf(ada).get('a');
  await journal.done(ada, 'a', undecided('lab'), took(1));
  await journal.done(ada, 'a', undecided('lab'), took(1));
  expect(tried()).toMatchObject({ settled: false, attempts: 2, ms: 2 });
  await journal.done(ada, 'a', undecided('lab'), took(1));
  expect(tried()).toMatchObject({ settled: true, attempts: 3 });
  await journal.done(ada, 'b', undecided('lab'), took(1));
  await journal.done(ada, 'b', pass, took(1));
  expect(journal.progressOf(ada).get('b')).toMatchObject({ settled: true, attempts: 2 });
});
