/** Every output shows what a passed test case examined, and why a skipped one did not run. */
import { expect, test } from '@jest/globals';
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import { resultsPage } from './html.ts';
import { exitCodeOf, type FuzzSummary } from '../runner/suite-result.ts';
import type { PassedOrSkipped, TestResult } from '../runner/test-result.ts';
import { selectCases } from '../cases/all-cases.ts';
import { suiteToJson, suiteToJunit, renderSuiteResult, renderFuzzResult } from './render-results.ts';
import { examinedOf } from '../testdata/examined.ts';

const answersOf = (name: string, result: PassedOrSkipped): TestResult[] =>
  selectCases(name).map((testCase) => ({ testCase, ms: 1, transcript: [], ...result }));

const skip = withoutDiskFaults('no root');
const examined = examinedOf({ peerMessages: 42 });
const passed = answersOf('one-vote', { outcome: 'passed', examined });
const skipped = answersOf('log-survives-restart', {
  outcome: 'skipped',
  skipped: skip,
  skipCause: 'disk-faults',
});
const both = [...passed, ...skipped];
const drawn: FuzzSummary = {
  passed: 1,
  inconclusive: [],
  failure: undefined,
  examined,
  skippedDiskSteps: skip,
};

test.each([
  ['the terminal', renderSuiteResult(both, 'raft-lab rules'), 'log-survives-restart'],
  ['the page', resultsPage(both, 'a node'), 'log-survives-restart'],
  ['JUnit', suiteToJunit(both, 1), 'skipped="1"'],
  ['JSON', suiteToJson(both), '"skipCause": "disk-faults"'],
  ['the terminal after fuzzing', renderFuzzResult(drawn, 'raft-lab again'), 'with-disk-faults'],
  ['the page after fuzzing', resultsPage(passed, 'a node', drawn), 'with-disk-faults'],
  ['JUnit after fuzzing', suiteToJunit(passed, 1, drawn), 'skipped="1"'],
])('%s has the reason and the remedy of a skip', (_, output, mark) => {
  for (const part of [mark, skip.reason, skip.remedy]) expect(output).toContain(part);
});

test('JSON keeps the released fields of a skipped case, and has the evidence of a passed one', () => {
  expect(JSON.parse(suiteToJson(both))).toMatchObject({
    exitCode: 0,
    answers: [
      { outcome: 'kept', examined: { peerMessages: 42 } },
      { outcome: 'not-asked', why: skip.reason },
    ],
  });
});

test('a run in which nothing passed is undecided', () => {
  const noPlay: FuzzSummary = { passed: 0, inconclusive: [], failure: undefined, skipped: skip };
  expect([exitCodeOf(skipped), exitCodeOf(skipped, drawn), exitCodeOf([])]).toEqual([3, 3, 3]);
  expect(exitCodeOf(passed, noPlay)).toBe(3);
  expect([exitCodeOf(both), exitCodeOf([], drawn)]).toEqual([0, 0]);
  expect(resultsPage(skipped, 'a node')).toContain('<h1>Undecided');
});
