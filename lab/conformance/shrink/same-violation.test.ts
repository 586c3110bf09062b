import { expect, test } from '@jest/globals';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { PropertyResult } from '../../check/property.ts';
import { resultOf } from '../../check/testdata/results.ts';
import { sameViolations } from './same-violation.ts';

function failed(name: string, ...rules: RaftRuleName[]): PropertyResult {
  const evidence = [{ summary: '', events: [] }, ...rules.map((rule) => ({ summary: '', events: [], rule }))];
  return resultOf(name, 'fail', 'safety', evidence);
}

const violationsOf = (rule: RaftRuleName | undefined, ...properties: PropertyResult[]) =>
  sameViolations({ cause: rule && { rule, says: '', proof: [] }, properties });

test('the diagnosed cause comes first, then the other violations that the run reported', () => {
  const properties = [failed('linearizable'), failed('messages', 'leader-completeness', 'commits-own-term')];
  expect(violationsOf('commits-own-term', ...properties)).toEqual([
    'commits-own-term',
    'leader-completeness',
    'answers',
  ]);
});

test('an invariant of the whole cluster is reproduced by a rule that it depends on, and by no other', () => {
  const violations = violationsOf('one-leader-a-term', failed('status-promises', 'one-leader-a-term'));
  expect(violations).toEqual(expect.arrayContaining(['one-vote-a-term', 'elected-by-quorum']));
  expect(violations).not.toContain('reads-need-round');
  expect(violations).not.toContain('answers');
});

test('without a rule, a linearizability violation is reproduced by safety rules, and a lack of progress by liveness rules', () => {
  const [safety, liveness] = ['linearizable', 'recovers'].map((name) =>
    violationsOf(undefined, failed(name)),
  );
  expect(safety?.slice(0, 2)).toEqual(['answers', 'retries-once']);
  expect(liveness).toContain('voters-campaign');
  expect(safety?.filter((violation) => liveness?.includes(violation))).toEqual([]);
});

test('a crash is reproduced only by a crash', () => {
  expect(violationsOf(undefined, failed('alive'))).toEqual(['runs-on']);
});

test('a property that a single node cannot violate has no reproducer', () => {
  expect(violationsOf(undefined, failed('budget'))).toEqual([]);
});
