import { expect, test } from '@jest/globals';
import { allCases } from '../cases/all-cases.ts';
import { newFindings } from './expected-results.ts';
import type { FailedResult } from './test-result.ts';

/** Returns failures of the test cases, each at line 1 of a file that holds only the given function. */
function failuresIn(functions: Readonly<Partial<Record<string, string>>>): FailedResult[] {
  const common = { outcome: 'failed', ms: 0, transcript: [], expected: '', seen: '', stepsRun: 1 } as const;
  return allCases.flatMap((testCase) => {
    const name = functions[testCase.name];
    if (name === undefined) return [];
    const location = { file: `${name}.go`, line: 1, function: name, action: '', excerpt: [] };
    return { ...common, testCase, rule: testCase.rule, isTimingIndependent: true, location };
  });
}

test.each([
  [2, { 'late-append-deletes-nothing': 'append', 'other-history-discarded': 'install' }],
  [2, { 'late-append-deletes-nothing': 'append', 'entries-behind-snapshot-stay': 'install' }],
  [2, { 'late-append-deletes-nothing': 'append', 'shorter-log-loses': 'vote' }],
  [1, { 'late-append-deletes-nothing': 'append', 'shorter-log-loses': 'append' }],
  [1, { 'late-snapshot-changes-nothing': 'install', 'snapshot-counts-for-votes': 'vote' }],
  [1, { 'higher-term-ends-leadership': 'send', 'follower-led-back': 'send' }],
])('there are %i findings in %j', (count, functions) => {
  const findings = newFindings(failuresIn(functions), undefined);
  expect(findings).toHaveLength(count);
  expect(findings.flatMap(({ evidence, others }) => [evidence, ...others])).toHaveLength(2);
});
