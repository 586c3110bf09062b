import { expect, test } from '@jest/globals';
import { allCases } from '../cases/all-cases.ts';
import { findingsOf } from './findings.ts';
import type { FailedResult } from './test-result.ts';

function failure(name: string, details: Partial<FailedResult> = {}): FailedResult {
  const testCase = allCases.find((each) => each.name === name);
  if (testCase === undefined) throw new Error(`no test case ${name}`);
  const texts = { expected: '', seen: '', transcript: [] };
  const run = { ms: 0, stepsRun: 1, isTimingIndependent: true };
  return {
    name,
    testCase,
    outcome: 'failed',
    concern: 'safety',
    evidence: [],
    rule: testCase.rule,
    ...texts,
    ...run,
    ...details,
  };
}

test('findings come worst first, and a wrong quorum of four is harmless only in the course', () => {
  const failures = [
    failure('two-of-four-commit-nothing'),
    failure('newer-log-gets-vote', { isTimeout: true }),
    failure('one-vote'),
  ];
  expect(findingsOf(failures, 'course').map(({ severity }) => severity)).toEqual([
    'data',
    'progress',
    'harmless',
  ]);
  expect(findingsOf(failures).map(({ severity }) => severity)).toEqual(['data', 'data', 'progress']);
});
