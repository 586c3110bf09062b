import { describe, expect, test } from '@jest/globals';
import { skippedCheck } from '../../../check/check-result.ts';
import { factsOf } from '../../../check/facts/facts.ts';
import { resultOf } from '../../../check/testdata/results.ts';
import { judge, overall, propertyNames } from '../../../check/verdict.ts';
import type { JobOutcome } from '../work/job-outcome.ts';
import { noDisks } from '../testdata/small-class.ts';
import { smallRun } from '../testdata/small-run.ts';
import { judgeItem, violationsOf, notCausedByReads } from './judge-item.ts';
import { linearizableWithoutReads } from '../../../check/properties/linearizable-writes.ts';
import { judgedPlan } from '../../stages/judged-plan.ts';
import { selectResults } from '../../../check/judged-by.ts';

const reads = ['alive', 'linearizable'];
const writes = ['alive', 'recovers', 'linearizable-writes'];

function judgementOf(faults: Parameters<typeof smallRun>[0], judgedBy: readonly string[]) {
  const run = smallRun(faults);
  return judge({ ...run, plan: judgedPlan(run.plan, judgedBy) });
}

function judged(faults: Parameters<typeof smallRun>[0], judgedBy: readonly string[]): JobOutcome {
  return judgeItem(judgementOf(faults, judgedBy), { run: 'runs/1', replay: 'raft-lab replay runs/1' });
}
const properties = (outcome: JobOutcome, of: 'findings' | 'remarks'): string[] =>
  outcome.verdict === 'examined' ? [] : outcome[of].map(({ property }) => property);

test('a correct run passes, whichever properties are graded', () => {
  for (const judgedBy of [reads, writes]) {
    const outcome = judged({}, judgedBy);
    expect(outcome).toMatchObject({ verdict: 'pass', run: 'runs/1' });
    expect(properties(outcome, 'remarks')).toEqual([]);
  }
});

describe('a stale read', () => {
  test('costs points if reads are graded', () => {
    const outcome = judged({ stale: true }, reads);
    expect(outcome.verdict).toBe('fail');
    expect(properties(outcome, 'findings')).toEqual(['linearizable']);
  });

  test('does not count as a lost write if a lagging follower serves it just after the heal', () => {
    expect(judged({ lagging: true }, reads).verdict).toBe('fail');
    expect(judged({ lagging: true }, writes).verdict).toBe('pass');
  });

  test('is only a remark if reads are not graded', () => {
    const outcome = judged({ stale: true }, writes);
    expect(outcome.verdict).toBe('pass');
    expect(properties(outcome, 'remarks')).toEqual(['linearizable']);
  });
});

describe('a lost write', () => {
  test('costs points if writes are graded, without a duplicate remark', () => {
    const outcome = judged({ lost: true }, writes);
    expect(outcome.verdict).toBe('fail');
    expect(properties(outcome, 'findings')).toEqual(['linearizable-writes']);
    expect(properties(outcome, 'remarks')).toEqual([]);
  });

  test('is detected even if the reads during faults are ignored', () => {
    expect(linearizableWithoutReads(factsOf(smallRun({})))).toMatchObject({ outcome: 'passed' });
    expect(linearizableWithoutReads(factsOf(smallRun({ stale: true })))).toMatchObject({ outcome: 'passed' });
    expect(linearizableWithoutReads(factsOf(smallRun({ lost: true })))).toMatchObject({ outcome: 'failed' });
  });

  test('costs points if reads are graded too, with a hint that reads are not the cause', () => {
    const outcome = judged({ lost: true }, reads);
    expect(outcome.verdict).toBe('fail');
    if (outcome.verdict !== 'fail') return;
    expect(outcome.findings[0]?.details.at(-1)).toBe(notCausedByReads);
  });
});

describe('an inconclusive run', () => {
  const lacking = [{ name: 'fault:kill', atLeast: 1 }];

  test('is attributed to the lab if the lab failed or was overloaded, or did not inject a fault', () => {
    for (const faults of [
      { labFailure: true },
      { lagMs: 300, coverage: lacking },
      { coverage: lacking },
      { waitMs: 950, coverage: [{ name: 'operations-ok', atLeast: 1_000 }] },
    ] as const)
      expect(judged(faults, writes)).toMatchObject({ verdict: 'undecided', cause: 'lab' });
  });

  test('is attributed to the node if a fault found no leader, or too few operations succeeded', () => {
    const many = [{ name: 'operations-ok', atLeast: 1_000 }];
    for (const faults of [
      { skipped: true, coverage: lacking },
      { coverage: many },
      { coverage: many, lagMs: 100 },
    ] as const)
      expect(judged(faults, writes)).toMatchObject({ verdict: 'undecided', cause: 'node' });
  });

  test('is attributed to the lab if load made a property inconclusive, however brief the load was', () => {
    const judgement = judgementOf({}, writes);
    const evidence = [{ summary: 'Late.', events: [], overloaded: true }] as const;
    const late = resultOf('recovers', 'undecided', 'liveness', evidence);
    const all = judgement.properties.map((result) => (result.name === late.name ? late : result));
    expect(judgeItem({ ...judgement, properties: all }, {})).toMatchObject({
      verdict: 'undecided',
      cause: 'lab',
    });
  });

  test('does not excuse a violation', () => {
    expect(judged({ labFailure: true, lost: true }, writes)).toMatchObject({ verdict: 'fail' });
  });
});

describe('no points without evidence', () => {
  test.each([[['membership']], [['membership', 'coverage']]])(
    'a part that is graded only by %j is skipped',
    (judgedBy) => {
      expect(judged({}, judgedBy).verdict).toBe('skipped');
    },
  );

  test('a property that could not be checked skips the item if the rubric names it, and is reported otherwise', () => {
    const gap = skippedCheck('messages', 'no-evidence', { reason: 'a gap', remedy: 'Run again.' });
    const withGap = (judgedBy: readonly string[]) => ({ ...judgementOf({}, judgedBy), notJudged: [gap] });
    expect(judgeItem(withGap([...reads, 'messages']), {})).toMatchObject({
      verdict: 'skipped',
      skipped: { remedy: gap.remedy },
    });
    expect(judgeItem(withGap(propertyNames), {})).toMatchObject({
      verdict: 'pass',
      unchecked: [expect.stringContaining('a gap')],
    });
  });

  test.each([
    [{}, { verdict: 'skipped', skipped: noDisks }],
    [{ lost: true }, { verdict: 'fail' }],
  ] as const)('a run without its disk faults is skipped, unless it fails: %j', (faults, expected) => {
    const { facts, ...rest } = judgementOf(faults, writes);
    const skippedDiskFaults = { reason: noDisks.reason, remedy: noDisks.remedy, required: true };
    expect(judgeItem({ ...rest, facts: { ...facts, skippedDiskFaults } }, {})).toMatchObject(expected);
  });
});

test('nodes that bypass the links fail, and are not retried as a failure of the lab', () => {
  const broken = judgementOf({ labFailure: true }, writes);
  const { results } = selectResults(broken.facts, broken.properties, { summary: 'Bypassed.', events: [] });
  const all = results.filter((result) => result.outcome !== 'skipped');
  const judgement = { ...broken, ...overall(all), properties: all };
  expect(judgeItem(judgement, {})).toMatchObject({
    verdict: 'fail',
    findings: [{ property: 'links' }],
  });
  expect(judgement.exitCode).toBe(1);
});

test('the exit code depends only on the properties that grade the item', () => {
  const exitCode = (faults: Parameters<typeof smallRun>[0], judgedBy: readonly string[]) =>
    judgementOf(faults, judgedBy).exitCode;
  expect(exitCode({}, writes)).toBe(0);
  expect([exitCode({}, ['membership']), exitCode({}, ['misspelled'])]).toEqual([3, 3]);
  expect([exitCode({ stale: true }, reads), exitCode({ stale: true }, writes)]).toEqual([1, 0]);
  expect(exitCode({ lost: true }, writes)).toBe(1);
  expect(exitCode({ coverage: [{ name: 'operations-ok', atLeast: 1_000 }] }, writes)).toBe(3);
  expect(exitCode({ labFailure: true }, writes)).toBe(4);
});

test('a node that forgets its term is charged for that, not for the two leaders that follow', () => {
  const evidence = [
    { summary: '', rule: 'one-leader-a-term', events: [54, 771] },
    { summary: '', rule: 'term-remembered', events: [64, 254] },
  ];
  const properties = [{ name: 'status-promises', outcome: 'failed', concern: 'safety', evidence }];
  const judgement = { exitCode: 1, properties } as unknown as Parameters<typeof violationsOf>[0];
  expect(violationsOf(judgement)).toMatchObject([{ violated: 'term-remembered' }]);
});
