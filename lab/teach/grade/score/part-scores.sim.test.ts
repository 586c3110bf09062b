import { expect, test } from '@jest/globals';
import { renderAll } from '../outputs/outputs.ts';
import { nextRetry } from '../retries.ts';
import type { Rubric } from '../rubric/rubric.ts';
import { lossesOf, passed, type Results } from '../testdata/built-in-grade.ts';
import { pass, skipped } from '../testdata/small-class.ts';
import { jobKey } from '../work/job.ts';
import type { JobCheck, JobOutcome } from '../work/job-outcome.ts';
import { requiredJobs } from '../testdata/due-jobs.ts';
import {
  general,
  steps,
  course,
  withTests,
  graded,
  gradeWith,
  failing,
  failedRun,
  describeRubrics,
} from './testdata/part-scores-tests.ts';
import { seeds } from '../../../support/testing/sampled.ts';

const losses = (rubric: Rubric, results: Results) => lossesOf(gradeWith(rubric, results));
const untried = (name: string, cause: string): JobCheck => ({
  ...passed(name),
  outcome: 'not-tried',
  cause,
});

describeRubrics(seeds([1], 4));

test('a failure caps the part of its rule, and a crash that of its test', () => {
  const failure = failing('other-history-discarded', 'data', 'truncates-conflicts-only');
  expect(losses(withTests, { cases: [failure] })).toEqual({ '3b/score': 6 });
  const crash = {
    ...failure,
    diagnosis: { ...failure.diagnosis, severity: 'progress', symptom: 'crash' },
  } as const;
  expect(losses(withTests, { cases: [crash] })).toEqual({ '3d/score': 2.5 });
});

test('each seed of the search is one failure, and its probable cause decides nothing', () => {
  const proven = { seed: 2, severity: 'data', violated: 'one-vote-a-term' } as const;
  const search = failedRun({ seed: 2, severity: 'data' }, proven, {
    seed: 5,
    severity: 'progress',
    rule: 'log-matching',
  });
  expect(losses(course, { runs: { '3d/search': search } })).toEqual({ '3a/score': 5, '3d/score': 2.5 });
});

test('every output for a student shows the calculation', () => {
  const grade = gradeWith(withTests, { cases: [failing('3a-2', 'progress')] });
  const files = renderAll([grade], { title: '', cluster: 'process', workers: [] });
  for (const name of ['index.html', 'results.json', 'prairielearn.json', 'autolab.txt', 'junit.xml'])
    expect(files.get(`submissions/ada/${name}`)).toContain('25 × min(2/3, 90 %) = 16.66');
});

test('a checkpoint is one test, and needs its advice and its features', () => {
  const cases = ['one-vote', 'vote-given-again'].map((name) => failing(name, 'progress'));
  expect(losses(steps, { cases })).toEqual({ 'lab-1/score': 5 });
  const hint = untried('leader-without-majority-steps-down', 'earlier-failure');
  expect(losses(steps, { cases: [hint] })).toEqual({ 'lab-4/score': 5 });
  expect(losses(steps, { lacks: ['snapshot', 'joint'] })).toEqual({ 'lab-5/score': 20 });
});

test('a blocked test case counts only after a failure', () => {
  const blocked = untried('one-vote', 'earlier-failure');
  expect(losses(general, { cases: [blocked] })).toEqual({});
  const { parts } = gradeWith(general, { cases: [blocked, failing('vote-given-again', 'progress')] });
  const { tests = 0, passed: count } = parts[1]?.items[0]?.calculation ?? {};
  expect(count).toBe(tests - 2);
});

test.each([
  ['one-vote', 'rules'],
  ['3a-1', 'skeleton-tests'],
])('overload in %s leaves its part ungraded, and is retried', (name, kind) => {
  const results = { cases: [untried(name, 'lab')] };
  expect(gradeWith(withTests, results)).toMatchObject({ earned: 75, maximum: 75 });
  const budget = { attemptsMade: new Map<string, number>(), hasDiskFaults: true };
  expect(nextRetry(withTests, graded(withTests, results), budget)).toMatchObject({
    kind,
    [kind === 'rules' ? 'cases' : 'tests']: [name],
  });
});

test('an ungraded part names the tests that have failed already', () => {
  const cases = [untried('3b-1', 'lab'), { ...passed('3b-2'), outcome: 'fail' } as const];
  expect(gradeWith(withTests, { cases }).parts[1]?.items[0]?.status).toEqual({
    state: 'not-graded',
    why: expect.stringMatching(/^3b-1.*\n.*3b-2/),
  });
});

test('a part whose power cuts could not run is skipped', () => {
  expect(gradeWith(general, { runs: { 'persistence/power-cut/1': skipped } })).toMatchObject({
    earned: 85,
    maximum: 85,
  });
});

test('a Raft without snapshots loses that part, unless its skeleton had none', () => {
  const lacks = ['snapshot'];
  expect(gradeWith(course, { lacks })).toMatchObject({ earned: 75, maximum: 100 });
  expect(requiredJobs(course, graded(course, { lacks })).map(jobKey)).toContain('3c/search');
  const runs = { prepare: { ...pass, predatesSnapshots: true } as JobOutcome };
  expect(gradeWith(course, { lacks, runs })).toMatchObject({ earned: 75, maximum: 75 });
  expect(gradeWith(withTests, { lacks, runs })).toMatchObject({ earned: 75, maximum: 100 });
});

test.each<[string, Results]>([
  ['do not build', { runs: { 'skeleton-tests': skipped } }],
  ['have no result', { cases: [untried('3b-1', 'unexplained')] }],
  [
    'fail in an unknown layer',
    { cases: [{ ...passed('3b-1'), outcome: 'fail', whyNotOnLabRaft: 'it does not build' }] },
  ],
])('tests of the skeleton that %s mark the grade for review', (_, results) => {
  expect(gradeWith(withTests, results).review).toMatchObject({
    state: 'needed',
    doubts: [{ kind: 'course-tests-unsure' }],
  });
});

test("the course's tests replace the plans, also for code whose messages the lab cannot read", () => {
  const results = { lacks: ['rpc'] };
  expect(requiredJobs(withTests, graded(withTests, results)).map(jobKey)).toEqual([
    'skeleton-tests',
    '3d/search',
  ]);
  expect(gradeWith(withTests, results)).toMatchObject({ earned: 100, review: { state: 'needed' } });
});

test('an API check of an optional field that the node omits does not apply', () => {
  expect(gradeWith(general, { contract: [untried('errors', 'unreported')] })).toMatchObject({ earned: 100 });
});

test('an API check of a response that the node never gives does not apply', () => {
  expect(gradeWith(general, { contract: [untried('errors', 'no-evidence')] })).toMatchObject({ earned: 100 });
});
