/**
 * Tests rubric items that have a `rules` field. Nodes with the `rpc` feature run the item's test cases, and
 * other nodes run its fallback plan.
 */
import { describe, expect, test } from '@jest/globals';
import type { RulesItem, Rubric } from '../../rubric/rubric.ts';
import { examined, fail, pass, progress, smallRubric, submission } from '../../testdata/small-class.ts';
import { jobKey } from '../../work/job.ts';
import type { JobCheck, JobOutcome } from '../../work/job-outcome.ts';
import { firstDueJob } from '../../testdata/due-jobs.ts';
import { gradeOf } from '../grade.ts';

type Outcomes = Parameters<typeof progress>[0];

const planned = smallRubric.parts[1]?.items[0];
if (planned?.kind !== 'plan') throw new Error('expected a plan item in the small rubric');

const alone = { kind: 'rules', name: 'deposed', points: 4, says: 'Keeps it.', needs: [] } as const;
const rubricWith = (item: Omit<RulesItem, 'questions'>): Rubric => {
  const part = { name: 'reads', says: 'Reads.', needs: [], judgedBy: ['linearizable'] };
  return { ...smallRubric, parts: [{ ...part, items: [{ ...item, questions: ['one-vote'] }] }] };
};
const withPlan = rubricWith({ ...alone, otherwise: planned });
const withoutPlan = rubricWith(alone);

/**
 * Returns results for two test cases. `one-vote` belongs to the rubric item, and has the given outcome.
 * `other` does not belong to the item, and fails.
 */
const casesOutcome = (outcome: JobCheck['outcome'], why = 'earlier-failure'): JobOutcome => {
  const about = { section: 'one-vote-a-term', says: 'Votes once.', text: 'Give one vote.\nseen two' };
  const cause = outcome === 'not-tried' ? { cause: why } : {};
  return {
    verdict: 'examined',
    features: [],
    checks: [
      { check: 'one-vote', outcome, ...about, ...cause, seen: 'two' },
      { check: 'other', outcome: 'fail', ...about },
    ],
  };
};

const withRpc = { prepare: pass, contract: examined({}, ['rpc']) };
const withoutRpc = { prepare: pass, contract: examined({}, []) };
const next = (rubric: Rubric, outcomes: Outcomes): string | undefined => {
  const job = firstDueJob(rubric, submission(), progress(outcomes));
  return job === undefined ? undefined : jobKey(job);
};
const status = (rubric: Rubric, outcomes: Outcomes) =>
  gradeOf(rubric, submission(), progress(outcomes)).parts[0]?.items[0]?.status;

describe('a node that lists rpc', () => {
  test('runs all test cases in one job', () => expect(next(withPlan, withRpc)).toBe('rules'));

  test.each([
    ['earns the points if the test cases pass', 'pass', { state: 'earned' }],
    [
      'loses the points if a test case fails, and the rule is named',
      'fail',
      {
        state: 'lost',
        why: expect.stringContaining('one-vote-a-term'),
        shown: [
          { findings: [{ property: 'one-vote', details: ['Give one vote.', 'seen two'] }], seen: 'two' },
        ],
      },
    ],
    ['loses the points if the precondition of a test case is never met', 'not-tried', { state: 'lost' }],
  ] as const)('%s', (_, outcome, expected) => {
    const all = { ...withRpc, rules: casesOutcome(outcome) };
    expect(status(withPlan, all)).toMatchObject(expected);
    expect(next(withPlan, all)).toBeUndefined();
  });
});

test.each([
  ['only advisory test cases', []],
  ['a test case without a result', ['one-vote', 'gone']],
])('an item with %s earns no points, and loses none', (_, questions) => {
  const part = { name: 'reads', says: 'Reads.', needs: [], judgedBy: [], items: [{ ...alone, questions }] };
  const outcomes = { ...withRpc, rules: casesOutcome('pass') };
  expect(status({ ...smallRubric, parts: [part] }, outcomes)).toMatchObject({ state: 'skipped' });
});

describe('a node that does not list rpc', () => {
  test('runs the fallback plan, seed by seed', () => {
    expect(next(withPlan, withoutRpc)).toBe('reads/deposed/1');
    expect(status(withPlan, { ...withoutRpc, 'reads/deposed/1': fail })).toMatchObject({ state: 'lost' });
  });

  test('earns nothing if there is no fallback plan, and the missing feature is named', () => {
    expect(next(withoutPlan, withoutRpc)).toBeUndefined();
    const why: unknown = expect.stringContaining('"rpc"');
    expect(status(withoutPlan, withoutRpc)).toMatchObject({ state: 'unsupported', why });
  });
});

describe('a student’s raft.go', () => {
  const grade = (rubric: Rubric, outcomes: Outcomes) =>
    gradeOf(rubric, submission({ course: '.' }), progress(outcomes));

  test.each([
    ['cannot be mapped at all', withoutRpc],
    ['has a message that cannot be mapped', { ...withRpc, rules: casesOutcome('not-tried', 'unmapped') }],
    ['leaves a test case inconclusive', { ...withRpc, rules: casesOutcome('not-tried', 'unexplained') }],
  ])('is graded by the plan if it %s, and the grade says so', (_, outcomes) => {
    expect(next(withPlan, outcomes)).toBe('reads/deposed/1');
    const runs = Object.fromEntries(planned.seeds.map((seed) => [`reads/deposed/${seed}`, pass]));
    expect(grade(withPlan, { ...outcomes, ...runs })).toMatchObject({
      earned: planned.points,
      selection: [expect.stringContaining('reads/deposed')],
    });
    expect(grade(withPlan, { ...outcomes, 'reads/deposed/1': fail }).earned).toBe(0);
  });

  test('has no such note if its test cases ran', () => {
    expect(grade(withPlan, { ...withRpc, rules: casesOutcome('pass') }).selection).toEqual([]);
  });

  test('loses nothing for an item without a plan if it cannot be mapped', () => {
    expect(grade(withoutPlan, withoutRpc)).toMatchObject({ earned: 0, maximum: 0 });
  });
});
