/**
 * Every output format shows how many messages a passed test case checked, and why a skipped one did not run.
 */
import { expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import { renderReplay } from './render-reproducer.ts';
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import { checksPage } from '../../stages/checks/checks-page.ts';
import { notTestedIn } from '../../stages/stage-lines.ts';
import { countCrashPoints } from './crash-point-counts.ts';
import { caseFormat } from './report-cases.ts';
import { exitCodeOfCases } from '../fixture/suite-result.ts';
import {
  failureHeadline,
  preconditionNotMet,
  skippedOutcome,
  type PassedOrSkipped,
  type CaseResult,
} from '../fixture/case-result.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import { allCases, selectCases } from '../cases/all-cases.ts';
import { examinedOf } from '../testdata/examined.ts';
import { sectionOf } from './sections.ts';
import { casesJunit, casesPage, concludedCases, jsonOf, terminalOf } from '../testdata/concluded.ts';

const resultsOf = (name: string, result: PassedOrSkipped): CaseResult[] =>
  selectCases(name).map((testCase) => ({ name: testCase.name, testCase, ms: 1, transcript: [], ...result }));

const skip = withoutDiskFaults('no root');
const examined = examinedOf({ peerMessages: 42 });
const passed = resultsOf('one-vote', { outcome: 'passed', examined });
const skipped = resultsOf('log-survives-restart', skippedOutcome('disk-faults', skip));
const both = [...passed, ...skipped];

test.each([
  [
    'the terminal',
    notTestedIn({ ...concludedCases(both), name: 'conformance', ms: 1, evidence: undefined }).join(),
    'log-survives-restart',
  ],
  ['the page', casesPage(both), 'log-survives-restart'],
  ['JUnit', casesJunit(both), 'skipped="1"'],
  ['JSON', JSON.stringify(jsonOf(concludedCases(both))), '"skipCause":"disk-faults"'],
])('%s shows the reason and the remedy of a skip', (_, output, mark) => {
  for (const part of [mark, skip.reason, skip.remedy]) expect(output).toContain(part);
});

test('JSON has the documented outcomes, and includes what a passed one examined', () => {
  expect(jsonOf(concludedCases(both))).toMatchObject({
    exitCode: 0,
    answers: [
      { outcome: 'kept', examined: { peerMessages: 42 } },
      { outcome: 'not-asked', skipped: skip },
    ],
  });
});

test('a run in which nothing passed is inconclusive', () => {
  expect([exitCodeOfCases(skipped), exitCodeOfCases([])]).toEqual([3, 3]);
  expect(exitCodeOfCases(both)).toBe(0);
  expect(casesPage(skipped)).toMatch(/<h1[^>]*>Inconclusive/);
});

const allPassed = allCases.map((testCase): CaseResult => ({
  name: testCase.name,
  testCase,
  ms: 1,
  transcript: [],
  outcome: 'passed',
  examined,
}));

test('every test case belongs to a named section', () => {
  expect(allCases.map(sectionOf).find(({ name }) => name === 'other')).toBeUndefined();
});

test('the page opens with the section of a failure, lists the failure first, and names every test case', () => {
  const violation = {
    rule: 'retries-once',
    expected: '',
    seen: '',
    isTimingIndependent: true,
    stepsRun: 1,
  } as const;
  const name = 'repeated-request-once';
  const results = allPassed.map((result): CaseResult =>
    result.testCase.name === name
      ? { ...result, ...violation, outcome: 'failed', concern: 'safety', evidence: [] }
      : result,
  );
  const page = casesPage(results);
  const names = [...page.matchAll(/<td><code>(.*?)</g)].map(([, each]) => each);
  expect(names[0]).toBe(name);
  expect(new Set(names)).toEqual(new Set(allCases.map((testCase) => testCase.name)));
  expect([...page.matchAll(/ open>\n<summary><b>(.*?)</g)].map(([, section]) => section)).toEqual([
    'clients',
  ]);
});

test('only the disk faults of crash points are counted as crash points', () => {
  const outcome = { outcome: 'passed', examined: examinedOf({ diskFaults: 7, diskFaultsTried: 5 }) } as const;
  const results = [...resultsOf('vote-waits-for-disk', outcome), ...resultsOf('one-write-fails', outcome)];
  expect(countCrashPoints(results).join().match(/\d+/g)).toEqual(['5', '7']);
});

test('the page counts each outcome, and the test cases that did not run', () => {
  const page = checksPage({ ...concludedCases(both), notRun: 83 }, 'a node', { format: caseFormat });
  expect(/Test cases: .*/.exec(page)?.[0].match(/\d+/g)).toEqual(['1', '0', '0', '1']);
  expect(page).toMatch(/Not tested.*83 more test cases.*several real nodes/s);
});

test('the headline includes what was expected only if the failure needs that', () => {
  const failure = { expected: '<expected>', seen: '<seen>' };
  expect(failureHeadline(failure)).toBe('<seen>');
  expect(failureHeadline({ ...failure, needsExpected: true })).toMatch(/<expected>.*<seen>/);
});

test('the wording of the terminal output', () => {
  const testCase = (name: string, fields: Partial<TestCase> = {}): TestCase => ({
    name,
    rule: 'one-vote-a-term',
    source: 'Raft §5.2',
    says: `<description of ${name}>`,
    run: () => Promise.resolve(),
    ...fields,
  });
  const vote = { kind: 'call', topic: 'election', to: 'n1', says: '<request>' } as const;
  const transcript: TranscriptEntry[] = [
    { ...vote, from: 'n2', atMs: 10 },
    { ...vote, from: 'n3', atMs: 11 },
    { ...vote, from: 'n4', atMs: 20, isLost: true },
    { ...vote, from: 'n1', atMs: 30, kind: 'event', says: '<event>' },
  ];
  const common = { ms: 1, transcript };
  const violation = {
    rule: 'one-vote-a-term',
    provenRule: 'one-vote-a-term',
    expected: '<expected>',
    seen: '<seen>',
    needsExpected: true,
  } as const;
  const failure = {
    ...common,
    ...violation,
    outcome: 'failed',
    concern: 'safety',
    evidence: [],
    isTimingIndependent: true,
    stepsRun: 1,
  } as const;
  const skipped = { reason: '<reason>', remedy: '<remedy>' };
  const unmet = preconditionNotMet('<precondition>', '<seen>');
  const results: CaseResult[] = [
    { ...common, name: 'a', testCase: testCase('a'), outcome: 'passed', examined },
    {
      ...failure,
      name: 'b',
      testCase: testCase('b', { reports: ['etcd-io/etcd#13951, 2022', 'hashicorp/raft#94, 2016'] }),
    },
    { ...common, name: 'c', testCase: testCase('c'), ...unmet },
    { ...common, name: 'd', testCase: testCase('d'), ...skippedOutcome('feature', skipped) },
    { ...failure, outcome: 'advice', name: 'e', testCase: testCase('e') },
  ];
  const withMore = [
    ...results,
    ...['f', 'g'].map((name) => ({ ...failure, name, testCase: testCase(name) })),
  ];
  const entries = [{ case: 'g', rule: violation.rule, reason: '<reason>' }];
  const sections = [
    terminalOf(concludedCases(results)),
    terminalOf(concludedCases(results.filter(({ name }) => name !== 'b'))),
    ...results.slice(0, 4).map((result) => renderReplay(result, 1_200)),
    terminalOf(concludedCases(withMore, { expected: { file: 'known.yaml', entries } })),
  ];
  expectGolden(`${sections.join('\n---\n')}\n`, new URL('testdata/terminal.txt', import.meta.url));
});
