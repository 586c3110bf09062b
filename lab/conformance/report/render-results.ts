/** Renders conformance results for the terminal, as JSON, and as JUnit XML. */
import { describeExamined, describeSkip, type Skip } from '../../support/check-outcome.ts';
import { junitXml, type JunitCase } from '../../results/report/junit-xml.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import { failedCases, exitCodeOf, type FuzzSummary } from '../runner/suite-result.ts';
import { toStoredCaseResult, toStoredFinding, toStoredFuzzSummary } from '../runner/stored-result.ts';
import { describeInconclusive } from '../harness/outcome.ts';
import {
  countFindings,
  describeFinding,
  describeFuzzFailure,
  diskFuzzCaseName,
  fuzzCaseName,
  listNames,
  type FailureDescription,
} from './describe-failure.ts';
import type { TestResult } from '../runner/test-result.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { NodeNotTestable } from '../runner/node-not-testable.ts';
import type { TestCase } from '../harness/test-case.ts';
import { describeReports } from './bug-reports.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { skippedCases } from '../runner/skipped-cases.ts';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { comparisonLines, expectedJunitCase } from '../../results/report/comparison.ts';
import { expectedIn, newFindings } from '../runner/expected-results.ts';
import { stepsCaseName } from '../steps/steps-case.ts';

const linesShown = 14;
const timeWidth = 9;
const msPerSecond = 1_000;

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
  const isHint = outcome === 'failed' && testCase.isAdvice === true;
  const mark = isExpected ? 'xfail' : isHint ? 'hint' : marks[outcome];
  return `${mark.padEnd(markWidth)}${testCase.source.padEnd(sourceWidth)}  ${testCase.says}`;
}

const marks = { passed: 'ok', failed: 'FAIL', inconclusive: '?', skipped: 'skip' } as const;
const markWidth = 6;
const sourceWidth = 24;

/** The number of findings whose transcripts are printed. The HTML page has all of them. */
const transcriptsShown = 3;

/**
 * Returns the final summary, which shows each finding once.
 * @param command the command that reruns the tests on the same node, such as "raft-lab rules --cmd './my-node'"
 */
export function renderSuiteResult(
  results: readonly TestResult[],
  command: string,
  comparison?: Comparison,
): string {
  const findings = newFindings(results, comparison);
  const blocks = findings.map((finding, at) => {
    const failure = describeFinding(finding);
    const shown = at < transcriptsShown ? failure : { ...failure, transcript: [] };
    return renderFailure(shown, `${command} --only ${failure.name}`);
  });
  const advice = results
    .filter((result) => result.outcome === 'failed')
    .filter(({ testCase }) => testCase.isAdvice === true);
  const inconclusive = results.filter((result) => result.outcome === 'inconclusive');
  return [
    // Print the skipped test cases first, so that they do not scroll the failures off the screen.
    ...renderSkipped(results),
    comparisonLines(comparison).join('\n'),
    ...blocks,
    ...[...Map.groupBy(inconclusive, describeInconclusive)].map(
      ([why, group]) => `?     ${group.map(({ testCase }) => testCase.name).join(', ')}: ${why}`,
    ),
    ...advice.map(({ testCase, seen }) => `hint  ${testCase.says} ${seen}.`),
    [countResults(results, comparison), ...(findings.length > 0 ? [countFindings(findings)] : [])].join('\n'),
  ]
    .filter((paragraph) => paragraph !== '')
    .join('\n\n');
}

export function countResults(results: readonly TestResult[], comparison: Comparison | undefined): string {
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

const labelWidth = 10;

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

function renderRow([label, text]: readonly [string, string]): string {
  return `      ${label.padEnd(labelWidth)}${text}`;
}

function renderFailure({ title, rows, transcript }: FailureDescription, command: string): string {
  return [
    `FAIL  ${title}`,
    ...rows.map(renderRow),
    ...renderTranscript(transcript).map((line) => `      ${line}`),
    renderRow(['rerun', command]),
  ].join('\n');
}

const inconclusiveShown = 3;

/** @param command the command that replays the failing scenario */
export function renderFuzzResult(fuzz: FuzzSummary, command: string): string {
  const { passed, inconclusive, failure, skippedDiskSteps } = fuzz;
  const inconclusiveLines = inconclusive.slice(0, inconclusiveShown).map((why) => `?     ${why}`);
  const count = `fuzzing: ${passed} ${passed === 1 ? 'scenario' : 'scenarios'} passed, ${inconclusive.length} inconclusive`;
  if (failure !== undefined)
    return `${renderFailure(describeFuzzFailure(failure), command)}\n\n${count}, 1 failed`;
  return [
    ...inconclusiveLines,
    ...(skippedDiskSteps === undefined ? [] : [renderSkip(diskFuzzCaseName, skippedDiskSteps)]),
    ...('skipped' in fuzz
      ? [renderSkip(fuzzCaseName, fuzz.skipped), count]
      : [`${count} (${describeExamined(fuzz.examined)})`]),
  ].join('\n');
}

interface Line extends Omit<TranscriptEntry, 'from' | 'to'> {
  readonly from: Set<string>;
  readonly to: Set<string>;
}

/** Identical messages to or from several nodes are merged into one line if they are less than this far apart. */
const mergeWindowMs = 2;

/** Formats the end of a transcript, with one line per message or event. */
export function renderTranscript(transcript: readonly TranscriptEntry[]): readonly string[] {
  const lines: Line[] = [];
  for (const entry of transcript) {
    const { from, to, kind, says: text, atMs } = entry;
    // Merge only into lines after the receiver's last message, so that a response never appears before its
    // request.
    const since = lines.findLastIndex((line) => line.from.has(to)) + 1;
    const similar = lines.slice(since).findLast((line) => line.says === text && line.kind === kind);
    const isClose = similar !== undefined && atMs - similar.atMs < mergeWindowMs;
    if (isClose && (similar.from.has(from) || similar.to.has(to))) {
      similar.from.add(from);
      similar.to.add(to);
    } else lines.push({ ...entry, from: new Set([from]), to: new Set([to]) });
  }
  const omitted = lines.length - linesShown;
  return [
    ...(omitted > 0 ? [`${''.padEnd(timeWidth)}  … ${omitted} earlier lines`] : []),
    ...lines.slice(-linesShown).map(({ from, to, kind, says: text, atMs, isLost }) => {
      const time = `${(atMs / msPerSecond).toFixed(3)} s`.padStart(timeWidth);
      if (kind === 'event') return `${time}  ${text}`;
      return `${time}  ${[...from].join(', ')} → ${[...to].join(', ')}  ${text}${isLost === true ? ' (lost)' : ''}`;
    }),
  ];
}

/** Explains why no test case can run against the node, with the end of the transcript. */
export function renderNotTestable({ message, transcript }: NodeNotTestable): string {
  return [message, ...renderTranscript(transcript)].join('\n');
}

export function caseToJson(testCase: TestCase): object {
  const { name, rule, source, says, reports = [], isAdvice = false } = testCase;
  return { name, rule, source, says, reports, isAdvice };
}

/** @param node how the node was started; it is stored so that `raft-lab shrink` can start the node again */
export function suiteToJson(
  results: readonly TestResult[],
  fuzz?: FuzzSummary,
  node?: NodeRecord,
  comparison?: Comparison,
): string {
  const records = results
    .map(toStoredCaseResult)
    .map(({ question: testCase, ...rest }) => ({ ...caseToJson(testCase), ...rest }));
  const stored = {
    exitCode: exitCodeOf(results, fuzz),
    findings: newFindings(results, comparison).map(toStoredFinding),
    expectedFailures: comparison,
    answers: records,
    conversations: fuzz && toStoredFuzzSummary(fuzz),
    node,
  };
  return `${JSON.stringify(stored, undefined, 2)}\n`;
}

export function suiteToJunit(
  results: readonly TestResult[],
  ms: number,
  fuzz?: FuzzSummary,
  comparison?: Comparison,
): string {
  const cases = results.map((result): JunitCase => {
    const { name, isAdvice } = result.testCase;
    switch (result.outcome) {
      case 'passed':
        return { name, outcome: 'passed' };
      case 'failed': {
        const message = `${describeRule(result.rule)} Expected ${result.expected}; ${result.seen}`;
        if (isAdvice === true) return { name, outcome: 'skipped', message };
        const expected = expectedIn(comparison, result);
        if (expected !== undefined) return expectedJunitCase(name, expected);
        const text = renderTranscript(result.transcript).join('\n');
        return { name, outcome: 'failure', type: result.rule, message, text };
      }
      case 'inconclusive':
        return { name, outcome: 'error', type: 'not-set-up', message: describeInconclusive(result) };
      case 'skipped':
        return { name, outcome: 'skipped', message: describeSkip(result.skipped) };
    }
  });
  if (fuzz !== undefined) cases.push(fuzzToJunit(fuzz));
  for (const failure of comparison?.expected ?? [])
    if (failure.case === stepsCaseName)
      cases.push(expectedJunitCase(`${fuzzCaseName}/${failure.rule}`, failure));
  if (fuzz?.skippedDiskSteps !== undefined)
    cases.push({ name: diskFuzzCaseName, outcome: 'skipped', message: describeSkip(fuzz.skippedDiskSteps) });
  return junitXml('raft-lab rules', ms, [
    { name: 'raft-lab rules', ms, cases, output: comparisonLines(comparison) },
  ]);
}

function fuzzToJunit(fuzz: FuzzSummary): JunitCase {
  const name = fuzzCaseName;
  const { failure } = fuzz;
  if (failure !== undefined) {
    const { rule, expected, seen, transcript } = failure;
    const message = `${describeFuzzFailure(failure).title} Expected: ${expected} Seen: ${seen}`;
    const text = renderTranscript(transcript).join('\n');
    return { name, outcome: 'failure', type: rule ?? name, message, text };
  }
  if ('examined' in fuzz) return { name, outcome: 'passed' };
  return { name, outcome: 'error', type: 'undecided', message: describeSkip(fuzz.skipped) };
}
