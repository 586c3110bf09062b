/** A class has the results of one version of the lab. Its submissions need no node, because each build fails. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect } from '@jest/globals';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { gradedSoFar } from './class-rubric.ts';
import { grade, type GradeOptions } from './grade.ts';
import { merge } from './merge/merge.ts';
import { smallRubric as rubric, submission, undecided } from './testdata/small-class.ts';
import { failedOutcome, type JobOutcome } from './work/job-outcome.ts';
import { keyVariable } from './work/journal-key.ts';
import { beginGrading, journalName } from './work/journal.ts';

const testGrading = testOnLinux('grading');
const [ada, bob] = [submission({}, 'ada'), submission({}, 'bob')];
const unbuilt = failedOutcome('build', 'It does not build.');

let directory: string;
let printed: string[];
const at = (...path: string[]): string => join(directory, ...path);
const logLine = (line: string): void => void printed.push(line);
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-version-'));
  process.env[keyVariable] = 'k'.repeat(32);
  printed = [];
});
afterEach(async () => {
  delete process.env.RAFT_LAB_JOURNAL_KEY;
  await rm(directory, { recursive: true, force: true });
});

async function gradedBy(lab: string | undefined, out = 'out', builds: JobOutcome[] = [unbuilt]) {
  await using cleanup = new AsyncDisposableStack();
  const gradedClass = { cluster: 'process', lab, rubric, submissions: [ada] } as const;
  const journal = await beginGrading(cleanup, at(out), gradedClass, logLine);
  for (const build of builds)
    await journal.done(ada, 'prepare', build, { ms: 1, by: { worker: 'here', widening: 1 } });
}

/** Is interrupted before any job, unless the options have another signal. */
const gradeAgain = (options: Partial<GradeOptions> = {}) =>
  grade({
    ...{ submissions: [ada], rubric, out: at('out'), logLine, workers: 1, queue: undefined },
    cluster: 'process',
    signal: AbortSignal.abort(),
    ...options,
  });

const others = ['0.9.9+0123456789ab', undefined];

testGrading.each(others)('the grades of version %s are shown, and can be overridden', async (lab) => {
  await gradedBy(lab);
  expect(await gradeAgain()).toMatchObject([{ finished: true, earned: 0 }]);
  const items = { 'reads/fresh': { points: 2, comment: 'Nearly.' } };
  await gradeAgain({ overrides: new Map([['ada', { digest: ada.digest, items }]]) });
  expect(await readFile(at('out/grades.csv'), 'utf8')).toContain('Co,2,12.5');
  expect((await gradedSoFar(at('out'))).gradedClass?.lab).toBe(lab);
});

testGrading.each(others)('a late submission is refused in a class of version %s', async (lab) => {
  await gradedBy(lab);
  const before = await readFile(at('out', journalName), 'utf8');
  await expect(gradeAgain({ submissions: [ada, bob] })).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(/bob.*--regrade/),
  });
  expect(await readFile(at('out', journalName), 'utf8')).toBe(before);
});

testGrading('another version does not retry an inconclusive job', async () => {
  await gradedBy(others[0], 'out', [undecided('lab'), undecided('lab'), undecided('lab')]);
  await gradeAgain({ signal: new AbortController().signal });
  expect((await gradedSoFar(at('out'))).jobs).toHaveLength(3);
});

testGrading('--regrade keeps no result of another version, and all of its own', async () => {
  await gradedBy(others[0]);
  expect(await gradeAgain({ regrade: true })).toMatchObject([{ finished: false }]);
  expect(await gradeAgain()).toMatchObject([{ finished: false }]);
  await gradedBy((await gradedSoFar(at('out'))).gradedClass?.lab);
  for (const regrade of [false, true])
    expect(await gradeAgain({ regrade, submissions: [ada, bob] })).toMatchObject([
      { finished: true },
      { finished: false },
    ]);
});

testGrading('a class without results adopts this version', async () => {
  await gradedBy(others[0], 'out', []);
  expect(await gradeAgain()).toMatchObject([{ finished: false }]);
});

testGrading('shares are merged only if one version has graded them', async () => {
  await Promise.all([gradedBy('1', 'a'), gradedBy('2', 'b'), gradedBy('2', 'empty', [])]);
  await expect(merge([at('a'), at('b')], at('out'), logLine)).rejects.toMatchObject({ code: 'usage' });
  expect(await merge([at('empty'), at('a')], at('out'), logLine)).toMatchObject([{ finished: true }]);
  await expect(merge([at('b')], at('out'), logLine)).rejects.toMatchObject({ code: 'usage' });
});
