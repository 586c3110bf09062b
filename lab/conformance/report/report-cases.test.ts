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
  asAdvice,
  failedCase,
  failureHeadline,
  inconclusiveCase,
  passedCase,
  requiringAdvice,
  skippedCase,
  withTranscript,
  type CaseResult,
} from '../fixture/case-result.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import { allCases, selectCases } from '../cases/all-cases.ts';
import { examinedOf } from '../testdata/examined.ts';
import { sectionOf } from './sections.ts';
import { casesJunit, casesPage, concludedCases, jsonOf, terminalOf } from '../testdata/concluded.ts';

const skip = withoutDiskFaults('no root');
const examined = examinedOf({ peerMessages: 42 });
const passed = selectCases('one-vote').map((testCase) => passedCase(testCase, examined));
const skipped = selectCases('log-survives-restart').map((testCase) =>
  skippedCase(testCase, 'disk-faults', skip),
);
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
  const results = allCases.map((testCase) =>
    testCase.name === name
      ? failedCase(testCase, { ...violation, concern: 'safety' })
      : passedCase(testCase, examined),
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
  const counts = examinedOf({ diskFaults: 7, diskFaultsTried: 5 });
  const results = ['vote-waits-for-disk', 'one-write-fails']
    .flatMap(selectCases)
    .map((testCase) => passedCase(testCase, counts));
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

test('advice is a pass, but not where it is required, and is then still no failure', () => {
  const deviation = {
    rule: 'steps-down',
    expected: '',
    seen: '<seen>',
    isTimingIndependent: true,
    stepsRun: 1,
  } as const;
  const advised = selectCases('one-vote').map((testCase) =>
    asAdvice(failedCase(testCase, { ...deviation, concern: 'safety' })),
  );
  const required = advised.map(requiringAdvice);
  expect([advised, required].map((results) => exitCodeOfCases(results))).toEqual([0, 3]);
  for (const results of [advised, required])
    expect(jsonOf(concludedCases(results))).toMatchObject({
      findings: [],
      answers: [{ outcome: 'broken', isAdvice: true, seen: '<seen>' }],
    });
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
  const recorded = (result: CaseResult): CaseResult => withTranscript(result, { transcript, events: [] });
  const violation = {
    concern: 'safety',
    rule: 'one-vote-a-term',
    provenRule: 'one-vote-a-term',
    expected: '<expected>',
    seen: '<seen>',
    needsExpected: true,
    isTimingIndependent: true,
    stepsRun: 1,
  } as const;
  const results = [
    passedCase(testCase('a'), examined),
    failedCase(
      testCase('b', { reports: ['etcd-io/etcd#13951, 2022', 'hashicorp/raft#94, 2016'] }),
      violation,
    ),
    inconclusiveCase(testCase('c'), '<precondition>', '<seen>'),
    skippedCase(testCase('d'), 'feature', { reason: '<reason>', remedy: '<remedy>' }),
    asAdvice(failedCase(testCase('e'), violation)),
  ].map(recorded);
  const withMore = [...results, ...['f', 'g'].map((name) => recorded(failedCase(testCase(name), violation)))];
  const entries = [{ case: 'g', rule: violation.rule, reason: '<reason>' }];
  const sections = [
    terminalOf(concludedCases(results)),
    terminalOf(concludedCases(results.filter(({ name }) => name !== 'b'))),
    ...results.slice(0, 4).map((result) => renderReplay(result, 1_200)),
    terminalOf(concludedCases(withMore, { expected: { file: 'known.yaml', entries } })),
  ];
  expectGolden(`${sections.join('\n---\n')}\n`, new URL('testdata/terminal.txt', import.meta.url));
});
