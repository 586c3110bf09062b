/** Renders conformance results for the terminal and as JSON. */
import { dirname } from 'node:path';
import type { Row } from '../../results/report/failure-screen.ts';
import { caseException } from './case-exception.ts';
import { mostInformative, outputFile } from './case-output.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { failedCases, exitCodeOfCases } from '../runner/suite-result.ts';
import { toStoredCaseResult, toStoredFinding } from '../runner/stored-result.ts';
import { listNames } from './describe-failure.ts';
import type { TestResult } from '../runner/test-result.ts';
import { renderTranscript } from './transcript-lines.ts';
import { countPassed, suiteFailure } from './suite-failure.ts';
import { renderFailure } from '../../results/report/render-failure.ts';
import type { NodeNotTestable } from '../runner/node-not-testable.ts';
import type { TestCase } from '../harness/test-case.ts';
import { describeReports } from '../../check/rules/bug-reports.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { skippedCases } from '../runner/skipped-cases.ts';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { comparisonLines } from '../../results/report/comparison.ts';
import { expectedIn, newFindings } from '../runner/expected-results.ts';

/** Lists the test cases with their sources and related bug reports. */
export function renderCaseList(testCases: readonly TestCase[]): string {
  return testCases
    .flatMap(({ name, source, says: description, reports = [] }) => [
      `${name}: ${description} (${source})`,
      ...(reports.length > 0 ? [`    ${describeReports(reports)}`] : []),
    ])
    .join('\n');
}

/** Returns the progress line for a finished test case. */
export function renderCaseLine({ outcome, testCase }: TestResult, isExpected = false): string {
  const mark = isExpected ? 'xfail' : marks[outcome];
  const head = `${mark.padEnd(markWidth - 1)} ${testCase.source}`;
  return `${head.padEnd(headWidth)}  ${testCase.says}`;
}

const marks = { passed: 'ok', failed: 'FAIL', advice: 'advice', inconclusive: '?', skipped: 'skip' } as const;
const markWidth = 6;
const headWidth = 30;

/**
 * Returns the final summary as plain text: the failure screen if there is a new failure, and otherwise the
 * remarks and the counts.
 * @param command the command that reruns the tests on the same node, such as "raft-lab verify --cmd './my-node'"
 * @param report the path of `rules.html`, if it was written
 */
export function renderSuiteResult(
  results: readonly TestResult[],
  command: string,
  comparison?: Comparison,
  report?: string,
): string {
  const failure = suiteFailure({ results, command, comparison, report });
  if (failure !== undefined) return renderFailure(failure);
  const bySection = countPassed(results);
  const advice = results.filter((result) => result.outcome === 'advice');
  const inconclusive = results.filter((result) => result.outcome === 'inconclusive');
  return [
    ...renderSkipped(results),
    comparisonLines(comparison).join('\n'),
    ...[...Map.groupBy(inconclusive, ({ reason }) => reason)].map(
      ([why, group]) => `?     ${group.map(({ name }) => name).join(', ')}: ${why}`,
    ),
    inconclusiveOutputRows(inconclusive, report).map(renderRow).join('\n'),
    ...advice.map(({ testCase, seen, crash }) =>
      [`advice ${testCase.says} ${seen}.`, ...renderCalls(crash?.calls)].join('\n'),
    ),
    [
      ...(bySection === '' ? [] : [`Passed ${bySection}`]),
      ...countCrashPoints(results),
      countResults(results, comparison),
    ].join('\n'),
  ]
    .filter((paragraph) => paragraph !== '')
    .join('\n\n');
}

/** Quotes the first exception that the node printed in one of these test cases, and gives the path of that output. */
function inconclusiveOutputRows(results: readonly TestResult[], report: string | undefined): readonly Row[] {
  const result = mostInformative(results);
  if (result === undefined) return [];
  const path: Row[] = report === undefined ? [] : [['output', outputFile(dirname(report), result.name)]];
  return [...caseException(result), ...path];
}

export function countResults(results: readonly TestResult[], comparison?: Comparison): string {
  const count = (outcome: TestResult['outcome']): number =>
    results.filter((result) => result.outcome === outcome).length;
  const failed = failedCases(results);
  const expected = failed.filter((result) => expectedIn(comparison, result) !== undefined).length;
  return [
    `${count('passed')} passed`,
    `${failed.length - expected} failed`,
    ...(expected > 0 ? [`${expected} failed as expected`] : []),
    `${count('inconclusive')} inconclusive`,
    `${count('skipped')} skipped`,
  ].join(', ');
}

/** Says how many crash states and faults the test cases that passed have tried. Empty if there are none. */
export function countCrashPoints(results: readonly TestResult[]): readonly string[] {
  const sum = (kind: string): number =>
    results
      // Other test cases inject disk faults too, but these are not crash points.
      .filter(({ testCase }) => testCase.crashPlan !== undefined)
      .reduce((total, result) => total + (result.outcome === 'passed' ? (result.examined[kind] ?? 0) : 0), 0);
  const parts = Object.entries({ crashStates: 'crash states', diskFaults: 'disk faults' })
    .map(([kind, label]) => ({ label, tried: sum(`${kind}Tried`), all: sum(kind) }))
    .filter(({ all }) => all > 0);
  if (parts.length === 0) return [];
  const counts = parts.map(({ label, tried, all }) => `${tried} of ${all} ${label}`).join(' and ');
  const isPartial = parts.some(({ tried, all }) => tried < all);
  return [`Crash points: tried ${counts}${isPartial ? ' (--thorough tries all)' : ''}`];
}

const labelWidth = 10;

/** Formats the file operations before a crash, as a row of advice. */
function renderCalls(calls: readonly string[] = []): string[] {
  return calls.map((call, at) => renderRow([at === 0 ? 'calls' : '', call]));
}

/**
 * Describes the skipped test cases. Test cases with the same remedy share one paragraph, which lists the
 * reasons for skipping them.
 */
export function renderSkipped(results: readonly TestResult[]): readonly string[] {
  return [...Map.groupBy(skippedCases(results), ({ skipped }) => skipped.remedy)].map(([remedy, groups]) => {
    const title = listNames(groups.flatMap((group) => group.names));
    const reasons = groups.map(({ skipped }) => skipped.reason);
    return renderSkip(title, { reason: reasons.join(`\n      ${''.padEnd(labelWidth)}`), remedy });
  });
}

export function renderSkip(title: string, { reason, remedy }: Skip): string {
  return [`skip  ${title}`, ...Object.entries({ reason, remedy }).map(renderRow)].join('\n');
}

function renderRow([label, text]: Row): string {
  return `      ${label.padEnd(labelWidth)}${text}`;
}

/** Explains why no test case can run against the node, with the end of the transcript. */
export function renderNotTestable({ message, transcript }: NodeNotTestable): string {
  return [message, ...renderTranscript(transcript)].join('\n');
}

export function caseToJson(testCase: TestCase): object {
  const { name, rule, source, says, reports = [], isAdvice = false } = testCase;
  return { name, rule, source, says, reports, isAdvice };
}

/**
 * @param node how the node was started, so that `replay --shrink` can start it again
 * @param fields are added, or replace those of the test cases
 */
export function suiteToJson(
  results: readonly TestResult[],
  node?: NodeRecord,
  comparison?: Comparison,
  fields: object = {},
): string {
  const records = results
    .map(toStoredCaseResult)
    .map(({ question: testCase, ...rest }) => ({ ...caseToJson(testCase), ...rest }));
  const stored = {
    exitCode: exitCodeOfCases(results),
    findings: newFindings(results, comparison).map(toStoredFinding),
    expectedFailures: comparison,
    answers: records,
    ...fields,
    node,
  };
  return `${JSON.stringify(stored, undefined, 2)}\n`;
}
