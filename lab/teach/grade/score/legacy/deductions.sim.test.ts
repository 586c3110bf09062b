import { describe, expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import { bypassedLinks } from '../../../../check/judged-by.ts';
import { forgottenOwnVote } from '../../../../check/rules/impacts.ts';
import { allCases } from '../../../../conformance/cases/all-cases.ts';
import { needsDiskFaults, type HandwrittenCase } from '../../../../conformance/harness/test-case.ts';
import type { FailedResult } from '../../../../conformance/runner/test-result.ts';
import { conclude } from '../../../../support/check-outcome.ts';
import { nextRetry } from '../../retries.ts';
import { courseRubric, defaultRubric, predecessorOf, readRubric } from '../../rubric/read-rubric.ts';
import { gradeWith, lossesOf, progressWith, type Results } from '../../testdata/built-in-grade.ts';
import { fail, noDisks, submission } from '../../testdata/small-class.ts';
import { storedCase } from '../../testdata/stored-case.ts';
import { failedOutcome, type JobCheck } from '../../work/job-outcome.ts';
import { publish } from '../../outputs/published-grade.ts';
import { itemsOf } from '../grade.ts';
import { mechanisms } from './bugs.ts';

const rubric = await readRubric(predecessorOf(defaultRubric, 'deductions'));
const course = await readRubric(predecessorOf(courseRubric, 'deductions'));
const losses = (results: Results): Record<string, number> => lossesOf(gradeWith(rubric, results));
const named = (isChosen: (testCase: HandwrittenCase) => boolean): string[] =>
  allCases.filter((testCase) => testCase.isAdvice !== true && isChosen(testCase)).map(({ name }) => name);

function failed(
  name: string,
  more: Partial<Pick<FailedResult, 'rule' | 'isCrash' | 'isTimeout' | 'ownResult' | 'impact'>> = {},
  labSyncsWrites = false,
): JobCheck {
  const testCase = allCases.find((each) => each.name === name);
  if (testCase === undefined) throw new Error(`there is no test case ${name}`);
  const evidence = { expected: 'this', seen: 'that', isTimingIndependent: true, stepsRun: 1, transcript: [] };
  return storedCase(
    {
      name,
      testCase,
      ms: 1,
      outcome: 'failed',
      concern: 'safety',
      evidence: [],
      rule: testCase.rule,
      ...evidence,
      ...more,
    },
    { labSyncsWrites },
  );
}

function untried(names: readonly string[], cause: string): JobCheck[] {
  const skip = cause === 'disk-faults' && { skipped: noDisks };
  return names.map((check) => ({
    check,
    section: '',
    says: '',
    outcome: 'not-tried',
    text: cause,
    cause,
    ...skip,
  }));
}

function failedCheck(check: string, section: string): JobCheck {
  const failure = { link: '', expected: 'this', seen: 'that', calls: [], hint: '' };
  return { check, section, says: '', outcome: 'fail', text: '', failure };
}

test.each([
  ['one-vote', {}, 5],
  ['one-vote', { isCrash: true }, 3],
  ['one-vote', { isTimeout: true }, 3],
  ['elections-are-repeated', {}, 3],
  ['own-vote-remembered-under-a-leader', { impact: forgottenOwnVote }, 1],
  ['own-vote-remembered-under-a-leader', { rule: 'terms-grow' }, 5],
] as const)('%s with %j costs %i', (name, more, points) => {
  expect(losses({ cases: [failed(name, more)] })).toEqual({ 'election/split-evenly': points });
});

test('a wrong quorum of four nodes is harmless only in the course', () => {
  const name = 'two-of-four-commit-nothing';
  expect(gradeWith(course, { cases: [failed(name, {}, true)] }).earned).toBe(99);
  expect(gradeWith(rubric, { cases: [failed(name)] }).earned).toBe(95);
});

describe('one bug costs points once', () => {
  test('across test cases, contract checks and runs, and each finding says where', () => {
    const grade = gradeWith(rubric, {
      cases: [failed('log-survives-restart'), failed('configuration-survives-restart')],
      contract: [failedCheck('kill-keeps-data', 'ends')],
      runs: { 'persistence/power-cut/1': fail, 'snapshots/restarts/1': fail },
    });
    const item = 'persistence/forgetful-voters';
    expect(lossesOf(grade)).toEqual({ [item]: 5 });
    const charges = itemsOf(grade)
      .flatMap(({ status }) => (status.state === 'lost' ? status.shown : []))
      .flatMap(({ findings }) => findings.map(({ charge }) => charge));
    expect(charges).toEqual(
      [0, 0, 5, 0, 0].map((points) => ({ points, items: [item], bug: 'log-survives-restart' })),
    );
  });

  test('if it makes test cases of several rules time out', () => {
    const names = ['follower-of-later-term-brought-back', 'works-after-restart', 'old-votes-elect-nobody'];
    expect(gradeWith(rubric, { cases: names.map((name) => failed(name, { isTimeout: true })) }).earned).toBe(
      97,
    );
  });

  test('but two bugs cost twice, even if one has to move to its other item', () => {
    const cases = ['one-vote', 'vote-survives-restart', 'two-of-five-elect-nobody'].map((name) =>
      failed(name),
    );
    expect(losses({ cases })).toEqual({ 'election/split-evenly': 6, 'persistence/forgetful-voters': 4 });
  });

  test.each([
    ['harmless', 'own-vote-remembered-under-a-leader', { impact: forgottenOwnVote }],
    ['later', 'snapshot-brings-state', {}],
  ])('and a %s bug does not excuse a failed run', (_, name, more) => {
    const results = { cases: [failed(name, more)], runs: { 'replication/lonely-leader/1': fail } };
    expect(losses(results)).toMatchObject({ 'replication/lonely-leader': 5 });
  });
});

describe('a failed item keeps no points', () => {
  const runs = { 'persistence/power-cut/1': fail };
  const persistence = named(({ part }) => part === 'persistence');

  test.each([
    ['fail', persistence.map((name) => failed(name))],
    ['are blocked by the node', untried(persistence, 'earlier-failure')],
  ])('if the test cases of its part %s', (_, cases) => {
    const { parts } = gradeWith(rubric, { cases, runs, contract: [failedCheck('kill-keeps-data', 'ends')] });
    expect(parts.find(({ name }) => name === 'persistence')).toMatchObject({ earned: 0, maximum: 15 });
  });

  test('if no test case can run', () => {
    const results = { runs: { ...runs, 'persistence/forgetful-voters/1': fail }, lacks: ['rpc'] };
    expect(losses(results)).toEqual({ 'persistence/power-cut': 5, 'persistence/forgetful-voters': 8 });
  });

  test('if every plan fails', () => {
    const all = { '3b/cut-off/2': fail, '3c/restarts/2': fail, '3d/left-behind/2': fail };
    expect(gradeWith(course, { runs: all }).earned).toBe(81);
  });

  test('if the node breaks the contract', () => {
    const results = {
      cases: [failed('log-survives-restart')],
      contract: [failedCheck('sigterm-ends-it', 'ends')],
      runs: { 'persistence/power-cut/1': failedOutcome(bypassedLinks, 'n1 dialled n2 directly') },
    };
    expect(gradeWith(rubric, results).earned).toBe(88);
  });
});

describe('test cases without a result', () => {
  const onDisk = untried(
    named((testCase) => needsDiskFaults(testCase)),
    'disk-faults',
  );

  test('cost nothing if they need a feature that the node lacks', () => {
    const lacks = ['joint', 'transfer'];
    const cases = untried(
      named(({ needs = [] }) => needs.some((need) => lacks.includes(need))),
      'feature',
    );
    expect(losses({ cases, lacks })).toEqual({});
    expect(losses({ lacks: [...lacks, 'rpc'] })).toEqual({});
  });

  test.each(['earlier-failure', 'unexplained', 'unmapped'])('are listed if they are few (%s)', (cause) => {
    const grade = gradeWith(course, { cases: untried(['gap-refused'], cause) });
    expect(itemsOf(grade).find(({ name }) => name === 'followers')).toMatchObject({
      earned: 8,
      isByFallback: false,
      status: { shown: [{ unchecked: [expect.stringContaining('gap-refused')] }] },
    });
  });

  test('are replaced by the plan if they are many, even if another one failed', () => {
    const cases = [
      failed('lost-snapshot-sent-again'),
      ...untried(named(({ part }) => part === 'snapshots').slice(5), 'unmapped'),
    ];
    const installs = (results: Results) =>
      itemsOf(gradeWith(course, results)).find(({ name }) => name === 'installs');
    expect(installs({ cases })).toMatchObject({ isByFallback: true, earned: 9 });
    expect(installs({ cases, runs: { '3d/installs/1': fail } })).toMatchObject({ earned: 0 });
  });

  test('leave their item ungraded if the machine was overloaded', () => {
    expect(gradeWith(rubric, { cases: untried(['gap-refused'], 'lab') })).toMatchObject({
      earned: 90,
      maximum: 90,
    });
  });

  test('leave only persistence ungraded without power cuts, and all run once there are some', () => {
    expect(gradeWith(rubric, { cases: onDisk })).toMatchObject({ earned: 92, maximum: 92 });
    const retry = (hasDiskFaults: boolean) =>
      nextRetry(rubric, submission(), progressWith(rubric, { cases: onDisk }), {
        attemptsMade: new Map(),
        hasDiskFaults,
      });
    expect(retry(false)).toBeUndefined();
    expect(retry(true)).toEqual({ kind: 'rules', only: onDisk.map(({ check }) => check).toSorted() });
  });

  test('neither earn nor cost points next to a failure', () => {
    const grade = gradeWith(rubric, { cases: [failed('log-survives-restart'), ...onDisk] });
    expect(grade).toMatchObject({ earned: 92, maximum: 97 });
    expect(publish(grade).score).toBe('not-graded');
  });
});

test('without deductions, a bug costs whole items, but only in the test cases of its own rule', async () => {
  const former = await readRubric(predecessorOf(defaultRubric, 'all-or-nothing'));
  const cases = [failed('one-vote'), failed('vote-survives-restart', { isCrash: true })];
  expect(gradeWith(former, { cases }).earned).toBe(92);
  const evidence = conclude({ messages: 1 }, noDisks);
  if ('skipped' in evidence) throw new Error('expected evidence');
  const incidental = failed('vote-survives-restart', {
    rule: 'applied-in-order',
    ownResult: { outcome: 'passed', ...evidence },
  });
  expect([former, rubric].map((each) => gradeWith(each, { cases: [incidental] }).earned)).toEqual([100, 95]);
});

test.each([rubric, course])('a further failure never raises a grade in "$title"', (each) => {
  const names = named(() => true);
  const plans = [...progressWith(each, {}).keys()].filter((job) => job.includes('/'));
  for (let seed = 1; seed <= 30; seed += 1) {
    const random = seededRandom(seed);
    const results = { cases: [] as JobCheck[], runs: {} };
    let before = 100;
    for (let step = 0; step < 16; step += 1) {
      const symptom = random.pick([{}, {}, {}, { isCrash: true }, { isTimeout: true }] as const);
      if (random.chance(0.3)) results.runs = { ...results.runs, [random.pick(plans)]: fail };
      else results.cases.push(failed(random.pick(names), symptom));
      const { earned } = gradeWith(each, results);
      expect({ seed, step, earned }).toEqual({ seed, step, earned: Math.min(earned, before) });
      before = earned;
    }
  }
});

test('the mechanisms name only test cases that exist', () => {
  const names = Object.values(mechanisms).flatMap(({ cases = [] }) => cases);
  expect(allCases.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
});
