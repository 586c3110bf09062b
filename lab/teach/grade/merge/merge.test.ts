import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { testOnLinux } from '../../../support/testing/test-with.ts';
import type { GradedClass } from '../work/journal-lines.ts';
import { examined, pass, smallRubric, submission, undecided } from '../testdata/small-class.ts';
import type { JobOutcome } from '../work/job-outcome.ts';
import { circumstancesOf, Journal, journalName } from '../work/journal.ts';
import { keyVariable } from '../work/journal-key.ts';
import { merge } from './merge.ts';

const testGrading = testOnLinux('grading');

const ourKey = 'a secret of thirty-two characters';
const ada = submission({ name: 'Ada' }, 'ada');
const bob = submission({ name: 'Bob' }, 'bob');

let directory: string;
let printed: string[];
const at = (...path: string[]) => join(directory, ...path);
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-merge-'));
  process.env[keyVariable] = ourKey;
  printed = [];
});
afterEach(async () => {
  delete process.env.RAFT_LAB_JOURNAL_KEY;
  await rm(directory, { recursive: true, force: true });
});

type Done = readonly [student: typeof ada, job: string, outcome: JobOutcome];

/**
 * Writes an output folder with a journal. Each run gets a report that names this folder, so that a test can
 * see where a merged report came from.
 */
async function graded(
  folder: string,
  done: readonly Done[],
  overrides: Partial<GradedClass> & { key?: string } = {},
) {
  const { key = ourKey, ...differs } = overrides;
  const submissions = [...new Set(done.map(([student]) => student))];
  const gradedClass: GradedClass = { cluster: 'process', rubric: smallRubric, submissions, ...differs };
  await mkdir(at(folder), { recursive: true });
  await using journal = await Journal.open({
    path: at(folder, journalName),
    key: Buffer.from(key),
    circumstances: circumstancesOf(gradedClass),
    logLine: (line) => printed.push(line),
  });
  await journal.begin(gradedClass);
  for (const [student, job, outcome] of done) {
    const run = 'run' in outcome ? outcome.run : undefined;
    if (run !== undefined) {
      await mkdir(at(folder, run), { recursive: true });
      await writeFile(at(folder, run, 'report.html'), `from ${folder}`);
    }
    await journal.done(student, job, outcome, { ms: 5, by: { worker: 'here', widening: 1 } });
  }
}

const merged = async (...folders: [string, ...string[]]) => {
  const [first, ...others] = folders.map((folder) => at(folder));
  const grades = await merge([first ?? '', ...others], at('out'), (line) => printed.push(line));
  return Object.fromEntries(grades.map((grade) => [grade.id, grade]));
};
const read = (...path: string[]) => readFile(at(...path), 'utf8');

const contract = (student: typeof ada): Done[] => [
  [student, 'prepare', pass],
  [student, 'contract', examined()],
];
const all = (student: typeof ada): Done[] => [
  ...contract(student),
  ...['reads/deposed/1', 'reads/deposed/2', 'reads/fresh/1', 'once/retries/1'].map((job): Done => [
    student,
    job,
    pass,
  ]),
];
const run = 'submissions/ada/runs/reads-deposed-1';
const judged = (verdict: 'pass' | 'fail'): Done => {
  const findings = verdict === 'pass' ? [] : [{ property: 'linearizable', summary: 'Stale.', details: [] }];
  const outcome = { verdict, findings, remarks: [], run, replay: 'raft-lab replay elsewhere' };
  return [ada, 'reads/deposed/1', outcome];
};
const failed = judged('fail');
const passed = judged('pass');

testGrading('merges folders into one class with pages and evidence, and is idempotent', async () => {
  await graded('b', all(bob));
  await graded('a', [...all(ada), failed]);
  const { ada: first, bob: second } = await merged('b', 'a');
  expect([first?.earned, first?.finished, second?.earned, second?.finished]).toEqual([8.5, true, 12.5, true]);
  expect(await read('out/grades.csv')).toMatch(/ada[\s\S]*bob/);
  expect(await read('out/submissions/ada/index.html')).toContain(`raft-lab replay ${at('out', run)}`);
  expect(await read('out', run, 'report.html')).toBe('from a');
  const journal = await read('out', journalName);
  await merged('a', 'b');
  await merged('out', 'b');
  expect(await read('out', journalName)).toBe(journal);
  expect(printed).toEqual([]);
});

testGrading('a second merge adds the grades that were finished in the meantime', async () => {
  await graded('a', contract(ada));
  expect((await merged('a')).ada?.finished).toBe(false);
  await graded('a', all(ada).slice(2));
  await graded('b', all(bob));
  const { ada: first, bob: second } = await merged('a', 'b');
  expect([first?.finished, second?.finished]).toEqual([true, true]);
});

/** Returns the parts of `smallRubric`, with `change` applied to each. */
const withParts = (change: { points: number } | { says: string }) =>
  smallRubric.parts.map((part) => ({ ...part, ...change }));

testGrading('merges folders whose rubrics differ only in title and descriptions', async () => {
  const parts = withParts({ says: 'Reworded.' });
  await graded('a', all(ada));
  await graded('b', all(bob), { rubric: { ...smallRubric, title: 'Reworded', parts, digest: 'other' } });
  const complete = { finished: true, earned: 12.5 };
  expect(await merged('a', 'b')).toMatchObject({ ada: complete, bob: complete });
});

describe('a submission in several folders', () => {
  testGrading.each([
    ['before', ['failing', 'passing']],
    ['after', ['passing', 'failing']],
  ] as [string, [string, string]][])(
    'fails if one run failed, when that run is merged %s a passing one',
    async (_, folders) => {
      await graded('passing', [...all(ada), passed]);
      await graded('failing', [...all(ada), failed]);
      const status = (await merged(...folders)).ada?.parts[1]?.items[0]?.status;
      expect(status?.state).toBe('lost');
      expect(await read('out', run, 'report.html')).toBe('from failing');
    },
  );

  testGrading('has each attempt counted once across all folders', async () => {
    const inconclusive: Done = [ada, 'reads/deposed/1', undecided('lab')];
    await graded('once', [...contract(ada), inconclusive]);
    await graded('twice', [...contract(ada), inconclusive, inconclusive]);
    const state = async (...folders: [string, ...string[]]) =>
      (await merged(...folders)).ada?.parts[1]?.items[0]?.status.state;
    expect(await state('once', 'twice', 'once')).toBe('pending');
    await graded('twice', [inconclusive]);
    expect(await state('twice')).toBe('pending');
  });

  testGrading('is graded in the version of the later folder', async () => {
    const changed = { ...ada, digest: 'changed' };
    await graded('old', all(ada));
    await graded('new', contract(changed));
    expect((await merged('old', 'new')).ada).toMatchObject({ digest: 'changed', finished: false });
    expect(printed).toEqual([expect.stringMatching(/^ada /)]);
    expect(printed[0]).toContain(at('new'));
  });
});

describe('merging rejects', () => {
  beforeEach(() => graded('a', all(ada)));
  const usageError = (message: RegExp) => ({ code: 'usage', message: expect.stringMatching(message) });

  test('a different rubric', async () => {
    await graded('b', all(bob), {
      rubric: { ...smallRubric, parts: withParts({ points: 9 }), digest: 'other' },
    });
    await expect(merged('a', 'b')).rejects.toMatchObject(usageError(/\/a .*\/b .*different rubrics/));
  });

  test('a different cluster', async () => {
    await graded('b', all(bob), { cluster: 'docker' });
    await expect(merged('a', 'b')).rejects.toMatchObject(
      usageError(/\/a .*--cluster process.*\/b .*--cluster docker/),
    );
  });

  test('a different key', async () => {
    await graded('b', all(bob), { key: 'another' });
    await expect(merged('a', 'b')).rejects.toMatchObject(
      usageError(/\/b\/journal\.jsonl .*RAFT_LAB_JOURNAL_KEY/),
    );
  });

  test('a folder without a journal', async () => {
    await expect(merged('a', 'none')).rejects.toMatchObject({
      ...usageError(/\/none .*--out/),
      cause: { code: 'ENOENT' },
    });
  });

  test('a journal that does not record its class', async () => {
    await mkdir(at('b'));
    await writeFile(at('b', journalName), '');
    await expect(merged('a', 'b')).rejects.toMatchObject(
      usageError(/^(?!.*RAFT_LAB_JOURNAL_KEY).*\/b\/journal\.jsonl .*\/b /),
    );
  });
});
