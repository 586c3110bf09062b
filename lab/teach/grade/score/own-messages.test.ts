/** Scores a node that lists no feature, and so is graded by scenarios with separate clocks. */
import { expect, test } from '@jest/globals';
import { features } from '../../../formats/plan/features.ts';
import { reviewedGrade } from '../review/reviewed-grade.ts';
import { listTests } from '../rubric-tests/list-tests.ts';
import { steppedNames } from '../rubric-tests/stepped-tests.ts';
import { chosenRubric } from '../rubric/chosen-rubric.ts';
import { lossesOf, passed, progressWith, type Results } from '../testdata/built-in-grade.ts';
import { submission } from '../testdata/small-class.ts';
import { jobKey } from '../work/job.ts';
import type { JobCheck, JobOutcome } from '../work/job-outcome.ts';
import { failedRun } from './testdata/part-scores-tests.ts';

const { rubric } = await chosenRubric({ rubric: 'minimal' });
const names = rubric.parts.flatMap(steppedNames);

const scenarios = (...others: JobCheck[]): JobOutcome => ({
  verdict: 'examined',
  checks: names.map((name) => others.find(({ check }) => check === name) ?? passed(name)),
  features: [],
});
const harmIn = (name: string, harm: string, needs: 'election' | 'replication' | 'persistence'): JobCheck => ({
  ...passed(name),
  outcome: 'fail',
  diagnosis: { severity: 'data' },
  counterexample: { harm, needs, isRepeat: false },
});
const uncontrolled: JobOutcome = {
  verdict: 'skipped',
  skipped: { reason: 'it uses signals', remedy: 'Sleep instead.' },
  findings: [],
  remarks: [],
};

const progressOf = (counterexamples: JobOutcome, results: Results = {}, of = rubric) =>
  progressWith(of, { ...results, lacks: features, runs: { counterexamples, ...results.runs } });
const gradeOf = (counterexamples: JobOutcome, results: Results = {}, of = rubric) =>
  reviewedGrade({ rubric: of, cluster: 'docker' }, submission(), progressOf(counterexamples, results, of));
const jobsAfter = (outcome: JobOutcome) =>
  listTests(rubric, { submission: submission(), progress: progressOf(outcome) }).map(jobKey);

test('the minimal rubric gives a node without features full marks', () => {
  expect(gradeOf(scenarios())).toMatchObject({ earned: 100, points: 100, review: undefined, notes: [] });
});

test('the default rubric offers no replay of the parts that it never tried', async () => {
  const grade = gradeOf(scenarios(), {}, (await chosenRubric({})).rubric);
  const untried = grade.parts
    .flatMap(({ items }) => items)
    .filter(({ status }) => status.state === 'unsupported');
  expect(grade.earned).toBe(70);
  expect(untried.map((item) => 'replay' in item)).toEqual([false, false, false]);
});

test('the scenarios replace the plans that stand in for test cases', () => {
  expect(jobsAfter(scenarios())).toEqual([
    'contract',
    'counterexamples',
    'election/one-missing/1',
    'replication/lonely-leader/1',
    'persistence/power-cut/1',
  ]);
  expect(jobsAfter(uncontrolled)).toEqual(
    expect.arrayContaining(['election/short-log/3', 'reads/cluster-1']),
  );
});

test.each([
  ['persistence/granted-vote', 'two-leaders', 'persistence', 'persistence'],
  ['persistence/granted-vote', 'two-leaders', 'election', 'election'],
  ['replication/figure-8', 'lost-write', 'replication', 'replication'],
  ['persistence/read-after-restart', 'stale-read', 'persistence', 'reads'],
] as const)('%s with %s that needs %s caps %s', (name, harm, needs, part) => {
  expect(lossesOf(gradeOf(scenarios(harmIn(name, harm, needs))))).toEqual({ [`${part}/score`]: 4 });
});

test('runs that lose data cost points once, and nothing after a counterexample', () => {
  const lost = failedRun({ severity: 'data' });
  const runs = { 'election/one-missing/1': lost, 'persistence/power-cut/1': lost };
  const figure8 = scenarios(harmIn('replication/figure-8', 'lost-write', 'replication'));
  expect(lossesOf(gradeOf(scenarios(), { runs }))).toEqual({ 'election/score': 4 });
  expect(lossesOf(gradeOf(figure8, { runs }))).toEqual({ 'replication/score': 4 });
});

test('a run in which the cluster stops lowers the share, even after a counterexample', () => {
  const runs = { 'election/one-missing/1': failedRun({ severity: 'progress' }) };
  const figure8 = scenarios(harmIn('replication/figure-8', 'lost-write', 'replication'));
  expect(lossesOf(gradeOf(figure8, { runs }))).toEqual({ 'election/score': 20, 'replication/score': 4 });
});

test('a stale read after a restart costs nothing in persistence, but a lost write does', () => {
  const check: JobCheck = { ...passed('kill-keeps-data'), section: 'ends', outcome: 'fail' };
  const stale: JobCheck = { ...check, diagnosis: { rule: 'reads-wait-for-applying', severity: 'data' } };
  expect(lossesOf(gradeOf(scenarios(), { contract: [stale] }))).toEqual({});
  expect(lossesOf(gradeOf(scenarios(), { contract: [check] }))).toEqual({ 'persistence/score': 10 });
});

test('a node that does not follow the clock awaits a review, and its grade names the weaker parts', () => {
  const { review, notes } = gradeOf(uncontrolled);
  expect(review).toMatchObject({ state: 'needed', doubts: [{ kind: 'not-stepped' }] });
  expect(notes.join()).toContain(['election', 'replication', 'persistence', 'reads'].join(', '));
});

test('so does one that misses the states of half of a part', () => {
  const missed = names
    .filter((name) => name.startsWith('election/'))
    .map((name): JobCheck => ({ ...passed(name), outcome: 'not-tried' }));
  expect(gradeOf(scenarios(...missed)).review?.doubts).toMatchObject([
    { kind: 'not-stepped', items: ['election/score'] },
  ]);
});
