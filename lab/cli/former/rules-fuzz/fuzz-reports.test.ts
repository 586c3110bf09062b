import { expect, test } from '@jest/globals';
import { resultsPage } from '../../../conformance/report/html.ts';
import { examinedOf } from '../../../conformance/testdata/examined.ts';
import { exitCodeOf, skippedStage, type StageResult } from '../../../stages/result.ts';
import { withoutDiskFaults } from '../../../support/check-outcome.ts';
import { fuzzSupplement, withFuzzing } from './fuzz-reports.ts';
import type { FuzzSummary } from './fuzz-summary.ts';

const skip = withoutDiskFaults('no root');
const none = { passed: 0, inconclusive: [], failure: undefined };
const passed: FuzzSummary = {
  ...none,
  passed: 1,
  examined: examinedOf({ steps: 1 }),
  skippedDiskSteps: skip,
};
const rule = 'leader-serves';
const texts = {
  expected: '',
  seen: '',
  steps: ['<event>'],
  transcript: [],
  screen: { headline: '', links: [] },
};
const stalled: FuzzSummary = {
  ...passed,
  failure: { ...texts, seed: 1, rule, check: rule, concern: 'liveness', run: 'seed-1' },
};
const noCases: StageResult = { checks: [], summary: '', evidence: undefined };

test.each([
  ['runs that passed', noCases, passed, 0],
  ['no run', noCases, { ...none, skipped: skip }, 3],
  ['a stall', noCases, stalled, 2],
  ['only skipped test cases', skippedStage('one-vote', 'machine', skip), passed, 3],
])('the command and rules.json have one exit code after %s', (_, cases, fuzz, exitCode) => {
  const stage = withFuzzing(cases, fuzz);
  expect(exitCodeOf(stage)).toBe(exitCode);
  expect(fuzzSupplement(stage, fuzz).fields).toMatchObject({
    exitCode,
    conversations: { held: fuzz.passed },
  });
});

test('the checks keep their released names, and the page shows a skip and a failure', () => {
  expect(withFuzzing(noCases, passed).checks).toMatchObject([
    { name: 'drawn-steps' },
    { name: 'drawn-steps-with-disk-faults', ...skip },
  ]);
  const page = (fuzz: FuzzSummary): string =>
    resultsPage([], 'a node', { supplement: fuzzSupplement(withFuzzing(noCases, fuzz), fuzz) });
  expect(page(passed)).toContain(skip.remedy);
  expect(page(stalled)).toContain('<li>&lt;event&gt;</li>');
});

test.each([
  [passed, { exitCode: 0, noLongerFailing: [{ rule: 'terms-grow' }] }],
  [stalled, { exitCode: 2, noLongerFailing: [], unexpected: [{ case: 'steps', rule }] }],
])('fuzzing is compared with the expected failures of the test case steps (%#)', (fuzz, comparison) => {
  const list = { file: 'known.yaml', entries: [{ case: 'steps', rule: 'terms-grow', reason: '' }] } as const;
  expect(withFuzzing(noCases, fuzz, list).comparison).toMatchObject(comparison);
});
