/** Renders conformance results for the terminal, as JSON, and as JUnit XML. */
import { describeExamined, describeSkip, type Skip } from '../../support/check-outcome.ts';
import { junitXml, type JunitCase } from '../../results/report/junit-xml.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import { failedCases, exitCodeOf, type FuzzSummary } from '../runner/suite-result.ts';
import { toStoredCaseResult, toStoredFuzzSummary } from '../runner/stored-result.ts';
import { describeInconclusive } from '../harness/outcome.ts';
import {
  describeCaseFailure,
  describeFuzzFailure,
  diskFuzzCaseName,
  fuzzCaseName,
  type FailureDescription,
} from './describe-failure.ts';
import type { TestResult } from '../runner/test-result.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { NodeNotTestable } from '../runner/node-not-testable.ts';
import type { TestCase } from '../harness/test-case.ts';
import { describeReports } from './bug-reports.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { skippedCases } from '../runner/skipped-cases.ts';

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
export function renderCaseLine({ outcome, testCase }: TestResult): string {
  const isHint = outcome === 'failed' && testCase.isAdvice === true;
  const mark = isHint ? 'hint' : marks[outcome];
  return `${mark}  ${testCase.source.padEnd(sourceWidth)}  ${testCase.says}`;
}

const marks = { passed: 'ok  ', failed: 'FAIL', inconclusive: '?   ', skipped: 'skip' } as const;
const sourceWidth = 24;

/**
 * Returns the final summary. It shows each violated rule once, and the transcript of the first violation.
 * @param command the command that reruns the tests on the same node, such as "raft-lab rules --cmd './my-node'"
 */
export function renderSuiteResult(results: readonly TestResult[], command: string): string {
  const failed = failedCases(results);
  const count = (outcome: TestResult['outcome']): number =>
    results.filter((result) => result.outcome === outcome).length;
  const firstOfEachRule = failed.filter(
    ({ rule }, at) => failed.findIndex((other) => other.rule === rule) === at,
  );
  const blocks = firstOfEachRule.map((result, at) => {
    const failure = describeCaseFailure(at === 0 ? result : { ...result, transcript: [] });
    return renderFailure(failure, `${command} --only ${failure.name}`);
  });
  const advice = results
    .filter((result) => result.outcome === 'failed')
    .filter(({ testCase }) => testCase.isAdvice === true);
  const inconclusive = results.filter((result) => result.outcome === 'inconclusive');
  return [
    // Print the skipped test cases first, so that they do not scroll the failures off the screen.
    ...renderSkipped(results),
    ...blocks,
    ...[...Map.groupBy(inconclusive, describeInconclusive)].map(
      ([why, group]) => `?     ${group.map(({ testCase }) => testCase.name).join(', ')}: ${why}`,
    ),
    ...advice.map(({ testCase, seen }) => `hint  ${testCase.says} ${seen}.`),
    `${count('passed')} passed, ${failed.length} failed, ${inconclusive.length} inconclusive, ${count('skipped')} skipped`,
  ].join('\n\n');
}

const labelWidth = 10;
const namesShown = 4;

/**
 * Describes the skipped test cases. Test cases with the same remedy share one paragraph, which lists the
 * reasons for skipping them.
 */
export function renderSkipped(results: readonly TestResult[]): readonly string[] {
  return [...Map.groupBy(skippedCases(results), ({ skipped }) => skipped.remedy)].map(([remedy, groups]) => {
    const names = groups.flatMap((group) => group.names);
    const more = names.length - namesShown;
    const title = `${names.slice(0, namesShown).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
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
export function suiteToJson(results: readonly TestResult[], fuzz?: FuzzSummary, node?: NodeRecord): string {
  const records = results
    .map(toStoredCaseResult)
    .map(({ question: testCase, ...rest }) => ({ ...caseToJson(testCase), ...rest }));
  const stored = {
    exitCode: exitCodeOf(results, fuzz),
    answers: records,
    conversations: fuzz && toStoredFuzzSummary(fuzz),
    node,
  };
  return `${JSON.stringify(stored, undefined, 2)}\n`;
}

export function suiteToJunit(results: readonly TestResult[], ms: number, fuzz?: FuzzSummary): string {
  const cases = results.map((result): JunitCase => {
    const { name, isAdvice } = result.testCase;
    switch (result.outcome) {
      case 'passed':
        return { name, outcome: 'passed' };
      case 'failed': {
        const message = `${describeRule(result.rule)} Expected ${result.expected}; ${result.seen}`;
        if (isAdvice === true) return { name, outcome: 'skipped', message };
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
  if (fuzz?.skippedDiskSteps !== undefined)
    cases.push({ name: diskFuzzCaseName, outcome: 'skipped', message: describeSkip(fuzz.skippedDiskSteps) });
  return junitXml('raft-lab rules', ms, [{ name: 'raft-lab rules', ms, cases }]);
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
