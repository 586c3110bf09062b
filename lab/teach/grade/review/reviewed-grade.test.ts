import { describe, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { lossesOf } from '../outputs/feedback.ts';
import { renderAll } from '../outputs/outputs.ts';
import { publish } from '../outputs/published-grade.ts';
import { summaryLines } from '../outputs/summary.ts';
import { cases, courseGrade, readable, rubric, student, unreadable } from '../testdata/course-class.ts';
import { fail, pass, progress, smallClass, submission } from '../testdata/small-class.ts';
import { contractOutcome } from '../work/contract-outcome.ts';
import { failedOutcome, noEvidence, type JobOutcome } from '../work/job-outcome.ts';
import { courseTestsJob } from './low-grade.ts';
import type { ReviewedGrade } from './reviewed-grade.ts';

const skip = { reason: 'odd peers', remedy: 'Change them.' };
const finding = {
  name: 'starts',
  says: '',
  link: '',
  outcome: 'inconclusive',
  cause: 'lab',
  isUnmapped: true,
  ...skip,
} as const;
const notStarted = contractOutcome({
  checks: [],
  summary: '',
  evidence: { results: [finding], features: [], output: { logs: new Map() } },
});
const unbridged = { prepare: pass, contract: [notStarted, notStarted, notStarted] };
const stopped: JobOutcome = { verdict: 'skipped', skipped: skip, bridgeFailure: skip.reason, ...noEvidence };
const unbuilt = { prepare: failedOutcome('build', 'It does not build.') };
const missing = (...causes: string[]) => ({
  ...readable,
  rules: cases(...causes.map((cause) => ({ outcome: 'not-tried' as const, cause }))),
});

function outputsOf(grade: ReviewedGrade) {
  const files = renderAll([grade], { title: 'Raft', cluster: 'process', workers: [] });
  const own = (name: string): string => files.get(`submissions/007/${name}`) ?? '';
  return {
    texts: [...files.values(), summaryLines([grade]).join('\n')],
    row: parse(files.get('grades.csv') ?? '', { columns: true })[0],
    gradescope: JSON.parse(own('results.json')) as unknown,
    prairieLearn: JSON.parse(own('prairielearn.json')) as unknown,
    autolab: JSON.parse(own('autolab.txt').trim().split('\n').at(-1) ?? '') as unknown,
  };
}

test.each<[string, Parameters<typeof progress>[0], string[]]>([
  ['correct code', readable, []],
  ['cases that do not apply', missing('feature', 'feature', 'feature'), []],
  ['one inconclusive case', missing('unexplained'), []],
  ['many inconclusive cases', missing('unexplained', 'unexplained', 'unexplained'), ['conformance-skipped']],
  ['an unreadable message', missing('unmapped'), ['conformance-skipped']],
  ['unreadable code', unreadable, ['conformance-skipped']],
  ['unreadable code that lost those points anyway', { ...unreadable, '3d/installs/1': fail }, []],
  ['a bridge that fails at the start', unbridged, ['bridge-failed']],
  ['a bridge that fails in a run', { ...readable, '3a/elects/1': stopped }, ['bridge-failed']],
  ["a zero that passes the course's tests", { ...unbuilt, 'course-tests': pass }, ['course-tests-pass']],
  ['a zero that fails them', { ...unbuilt, 'course-tests': fail }, []],
  ['a fair grade that passes them', { ...readable, '3a/elects/1': fail, 'course-tests': pass }, []],
])('the reasons to review %s', (_, outcomes, kinds) => {
  expect(courseGrade(outcomes).review?.doubts.map(({ kind }) => kind) ?? []).toEqual(kinds);
});

test("the course's tests run once, for the rubric's parts, and only for course code with a very low grade", () => {
  expect(courseTestsJob(rubric, student, progress(unbuilt))).toEqual({
    kind: 'course-tests',
    pattern: '[23][AD]',
  });
  expect(courseTestsJob(rubric, submission(), progress(unbuilt))).toBeUndefined();
  for (const outcomes of [readable, unbridged, { prepare: pass }, { ...unbuilt, 'course-tests': fail }])
    expect(courseTestsJob(rubric, student, progress(outcomes))).toBeUndefined();
});

test('no output awards provisional points, and each gives the reason', () => {
  const grade = courseGrade(unreadable);
  const outputs = outputsOf(grade);
  expect(outputs).toMatchObject({
    row: { score: '', '3a': '4', '3d': '', 'review status': 'needed' },
    gradescope: {
      extra_data: { review: { state: 'needed' } },
    },
    prairieLearn: { gradable: false },
    autolab: { scores: { '3a': 4, '3d': null } },
  });
  for (const text of outputs.texts) expect(text).toContain(grade.review?.doubts[0]?.reason);
});

test('Gradescope gets no score if the rest of a failed item could not be graded', () => {
  const grade = courseGrade(readable);
  const status = { state: 'lost', why: '', shown: [], remainder: { state: 'not-graded', why: '' } } as const;
  const parts = grade.parts.map((part) => ({
    ...part,
    items: part.items.map((item) => ({ ...item, earned: 0, maximum: 1, status })),
  }));
  expect(outputsOf({ ...grade, parts }).gradescope).not.toHaveProperty('score');
});

describe("the instructor's decision", () => {
  const comment = 'Keeps conflicting entries.';
  const items = { '3d/installs': { points: 2.5, comment } };

  test('makes the points final if it accepts them', () => {
    expect(outputsOf(courseGrade(unreadable, { review: 'Read it.' }))).toMatchObject({
      row: { score: '10', 'review status': 'settled', 'at stake': '' },
      gradescope: { score: 10 },
    });
  });

  test('replaces the points in every output, with the comment', () => {
    const outputs = outputsOf(courseGrade(unreadable, { items }));
    expect(outputs).toMatchObject({
      row: { score: '6.5', 'review status': 'settled' },
      gradescope: { score: 6.5 },
      prairieLearn: { score: 0.65 },
      autolab: { scores: { '3a': 4, '3d': 2.5 } },
    });
    for (const text of outputs.texts) expect(text).toContain(comment);
  });

  test('grades an item that the lab could not, and leaves the others open', () => {
    expect(courseGrade(unbridged, { items })).toMatchObject({
      earned: 2.5,
      maximum: 6,
      review: { state: 'needed' },
    });
  });

  test('settles nothing for other code', () => {
    const decision = { digest: 'earlier', review: 'Read it.' };
    expect(courseGrade(unreadable, decision).review?.state).toBe('needed');
    expect(courseGrade(readable, decision).review).toBeUndefined();
  });

  test.each<Parameters<typeof courseGrade>[1] & object>([
    { digest: 'earlier', items },
    { items: { '3d/installs': { points: 7, comment } } },
    { items: { '3d/removed': { points: 1, comment } } },
  ])('is marked instead of applied if the code or the rubric has changed: %j', (decision) => {
    expect(courseGrade(readable, { ...decision, review: 'Read it.' })).toMatchObject({
      earned: 10,
      review: { state: 'needed', doubts: [{ kind: 'outdated-override' }] },
    });
  });
});

describe('feedback', () => {
  test('lists the worst loss first, with all its facts', () => {
    const diagnosis = { expected: 'a', severity: 'data', consequence: 'c', source: 'raft.go:1' } as const;
    const rules = cases({ outcome: 'fail', seen: 'b', diagnosis });
    const losses = lossesOf(publish(courseGrade({ ...readable, '3a/elects/1': fail, rules })));
    expect(losses.map(({ part }) => part)).toEqual(['3d', '3a']);
    expect(losses[0]?.bugs[0]?.map(([, text]) => text)).toEqual([
      'a',
      'b',
      expect.stringContaining(
        'replay submissions/007/reproducers/only-first.json --course /class/007/src/raft',
      ),
      expect.any(String),
      'c',
      'raft.go:1',
    ]);
  });

  test.each(['ada', 'broken', 'nameless', 'brief'])('of %s starts with expected, seen and replay', (id) => {
    const losses = smallClass()
      .filter((grade) => grade.id === id)
      .map(publish)
      .flatMap(lossesOf);
    const labels = losses.flatMap(({ bugs }) =>
      bugs.map((facts) => facts.slice(0, 3).map(([label]) => label)),
    );
    expect(labels).toEqual([['expected', 'seen', expect.stringMatching(/^(replay|try again)$/)]]);
  });
});
