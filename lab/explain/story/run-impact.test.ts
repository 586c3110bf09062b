import { expect, test } from '@jest/globals';
import type { Concern } from '../../check/check-result.ts';
import { violation } from '../../check/finding.ts';
import { resultOfFindings } from '../../check/property.ts';
import { resultOf } from '../../check/testdata/results.ts';
import { judge } from '../../check/verdict.ts';
import { formatCause } from '../../check/violation-formats.ts';
import { raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import { smallRun } from '../../results/report/testdata/small-run.ts';
import { buildStory } from './build-story.ts';
import { impactOfRun } from './run-impact.ts';

const judgement = judge(smallRun({ stale: true }));

test('the impact is that of the explained violation, and not that of a later exit', () => {
  const violated = { summary: 'n1 voted.', events: [1], rule: 'leader-defended' } as const;
  const properties = [
    resultOfFindings('alive', [violation({ summary: 'n1 exited.', events: [2] })]),
    resultOfFindings('status-promises', [violation(violated)]),
  ];
  const failed = { ...judgement, properties, cause: undefined };
  expect(buildStory(failed)?.evidence).toEqual(violated);
  expect(impactOfRun(failed)).toEqual(raftRules['leader-defended'].impact);
});

test.each<[string, Concern, RaftRuleName, string]>([
  ['leader-defended', 'safety', 'leader-defended', 'progress'],
  ['one-vote-a-term', 'safety', 'one-vote-a-term', 'data'],
  ['linearizable', 'safety', 'leader-defended', 'data'],
  ['recovers', 'liveness', 'one-vote-a-term', 'progress'],
  ['answers', 'safety', 'one-vote-a-term', 'progress'],
  ['budget', 'safety', 'one-vote-a-term', 'progress'],
  ['compaction', 'safety', 'one-vote-a-term', 'progress'],
  ['alive', 'safety', 'one-vote-a-term', 'progress'],
])('a failure of %s (%s) with the diagnosis %s has the severity %s', (name, concern, rule, severity) => {
  const cause = formatCause(rule, { node: 'n1', atNs: 0, says: '' });
  const failed = { ...judgement, properties: [resultOf(name, 'fail', concern)], cause };
  expect(impactOfRun(failed).severity).toBe(severity);
});
