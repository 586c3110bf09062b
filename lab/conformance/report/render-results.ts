/** Answers as text for a terminal, as JSON, and as JUnit. Pure. */
import { describeExamined, describeSkip, type Skip } from '../../support/check-outcome.ts';
import { junitXml, type JunitCase } from '../../results/report/junit-xml.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import { failedCases, exitCodeOf, type FuzzSummary } from '../runner/suite-result.ts';
import { toStoredCaseResult, toStoredFuzzSummary } from '../runner/stored-result.ts';
import { describeInconclusive } from '../harness/outcome.ts';
import { describeCaseFailure, describeFuzzFailure, type FailureDescription } from './describe-failure.ts';
import type { TestResult } from '../runner/test-result.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { NodeNotTestable } from '../runner/learn-from.ts';
import type { TestCase } from '../harness/test-case.ts';
import { describeReports } from './bug-reports.ts';
import { skippedCases } from '../runner/skipped-cases.ts';

const linesShown = 14;
const msPerSecond = 1_000;

/** The list of all questions, which needs no node. */
export function renderCaseList(questions: readonly TestCase[]): string {
  return questions
    .flatMap(({ name, source, says, reports = [] }) => [
      `${name}: ${says} (${source})`,
      ...(reports.length > 0 ? [`    ${describeReports(reports)}`] : []),
    ])
    .join('\n');
}

/** One line for each question, as it is answered. */
export function renderCaseLine({ outcome, testCase }: TestResult): string {
  const isAdvised = outcome === 'failed' && testCase.isAdvice === true;
  const mark = isAdvised ? 'hint' : marks[outcome];
  return `${mark}  ${testCase.source.padEnd(sourceWidth)}  ${testCase.says}`;
}

const marks = { passed: 'ok  ', failed: 'FAIL', inconclusive: '?   ', skipped: 'skip' } as const;
const sourceWidth = 24;

/**
 * The end: each broken rule once, the first with the conversation that shows it.
 * @param command asks the same node again, as in "raft-lab rules --cmd './my-node'"
 */
export function renderSuiteResult(answers: readonly TestResult[], command: string): string {
  const broken = failedCases(answers);
  const count = (outcome: TestResult['outcome']): number =>
    answers.filter((answer) => answer.outcome === outcome).length;
  const firstOfEachRule = broken.filter(
    ({ rule }, at) => broken.findIndex((other) => other.rule === rule) === at,
  );
  const blocks = firstOfEachRule.map((answer, at) => {
    const mistake = describeCaseFailure(at === 0 ? answer : { ...answer, transcript: [] });
    return renderMistake(mistake, `${command} --only ${mistake.name}`);
  });
  const advice = answers
    .filter((answer) => answer.outcome === 'failed')
    .filter(({ testCase }) => testCase.isAdvice === true);
  const unclear = answers.filter((answer) => answer.outcome === 'inconclusive');
  return [
    // Failures come last, where the terminal stops.
    ...renderSkipped(answers),
    ...blocks,
    ...[...Map.groupBy(unclear, describeInconclusive)].map(
      ([why, alike]) => `?     ${alike.map(({ testCase }) => testCase.name).join(', ')}: ${why}`,
    ),
    ...advice.map(({ testCase, seen }) => `hint  ${testCase.says} ${seen}.`),
    `${count('passed')} rules kept, ${broken.length} broken, ${unclear.length} not set up, ${count('skipped')} skipped`,
  ].join('\n\n');
}

const labelWidth = 10;
const namesShown = 4;

/** A paragraph for each remedy, with a line for each reason. */
export function renderSkipped(answers: readonly TestResult[]): readonly string[] {
  return [...Map.groupBy(skippedCases(answers), ({ skipped }) => skipped.remedy)].map(([remedy, groups]) => {
    const names = groups.flatMap((group) => group.names);
    const more = names.length - namesShown;
    const what = `${names.slice(0, namesShown).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
    const reasons = groups.map(({ skipped }) => skipped.reason);
    return renderSkip(what, { reason: reasons.join(`\n      ${''.padEnd(labelWidth)}`), remedy });
  });
}

export function renderSkip(what: string, { reason, remedy }: Skip): string {
  return [`skip  ${what}`, ...Object.entries({ reason, remedy }).map(renderRow)].join('\n');
}

function renderRow([label, text]: readonly [string, string]): string {
  return `      ${label.padEnd(labelWidth)}${text}`;
}

/** @param again the command that shows it again */
function renderMistake({ says, rows, transcript }: FailureDescription, again: string): string {
  return [
    `FAIL  ${says}`,
    ...rows.map(renderRow),
    ...renderConversation(transcript).map((line) => `      ${line}`),
    `      again     ${again}`,
  ].join('\n');
}

const undecidedShown = 3;
export const stepsName = 'drawn-steps';
export const diskStepsName = 'drawn-steps-with-disk-faults';

/** @param again plays the steps that showed a mistake again */
export function renderFuzzResult(drawn: FuzzSummary, again: string): string {
  const { passed: held, inconclusive: undecided, failure, skippedDiskSteps } = drawn;
  const doubts = undecided.slice(0, undecidedShown).map((why) => `?     ${why}`);
  const count = `drawn steps: ${held} ${held === 1 ? 'play' : 'plays'} without a mistake, ${undecided.length} undecided`;
  if (failure !== undefined)
    return `${renderMistake(describeFuzzFailure(failure), again)}\n\n${count}, and one that shows a mistake`;
  return [
    ...doubts,
    ...(skippedDiskSteps === undefined ? [] : [renderSkip(diskStepsName, skippedDiskSteps)]),
    ...('skipped' in drawn
      ? [renderSkip(stepsName, drawn.skipped), count]
      : [`${count} (${describeExamined(drawn.examined)})`]),
  ].join('\n');
}

interface Line extends Omit<TranscriptEntry, 'from' | 'to'> {
  readonly from: Set<string>;
  readonly to: Set<string>;
}

/** Words that several nodes say, or hear, so close to each other are one line. */
const togetherMs = 2;

/** The last things that were said, a line each. */
export function renderConversation(transcript: readonly TranscriptEntry[]): readonly string[] {
  const lines: Line[] = [];
  for (const utterance of transcript) {
    const { from, to, kind, says, atMs } = utterance;
    // An answer stays behind its request.
    const since = lines.findLastIndex((line) => line.from.has(to)) + 1;
    const alike = lines.slice(since).findLast((line) => line.says === says && line.kind === kind);
    const isTogether = alike !== undefined && atMs - alike.atMs < togetherMs;
    if (isTogether && (alike.from.has(from) || alike.to.has(to))) {
      alike.from.add(from);
      alike.to.add(to);
    } else lines.push({ ...utterance, from: new Set([from]), to: new Set([to]) });
  }
  const before = lines.length - linesShown;
  return [
    ...(before > 0 ? [`${''.padEnd(timeWidth)}  … ${before} lines before`] : []),
    ...lines.slice(-linesShown).map(({ from, to, kind, says, atMs, isLost }) => {
      const time = `${(atMs / msPerSecond).toFixed(3)} s`.padStart(timeWidth);
      if (kind === 'event') return `${time}  ${says}`;
      return `${time}  ${[...from].join(', ')} → ${[...to].join(', ')}  ${says}${isLost === true ? ' (lost)' : ''}`;
    }),
  ];
}

const timeWidth = 9;

/** Why a node could be asked nothing, with all that was said. */
export function renderNotTestable({ message, transcript }: NodeNotTestable): string {
  return [message, ...renderConversation(transcript)].join('\n');
}

export function caseToJson(testCase: TestCase): object {
  const { name, rule, source, says, reports = [], isAdvice = false } = testCase;
  return { name, rule, source, says, reports, isAdvice };
}

export function suiteToJson(answers: readonly TestResult[], conversations?: FuzzSummary): string {
  const records = answers
    .map(toStoredCaseResult)
    .map(({ question, ...rest }) => ({ ...caseToJson(question), ...rest }));
  const exitCode = exitCodeOf(answers, conversations);
  return `${JSON.stringify({ exitCode, answers: records, conversations: conversations && toStoredFuzzSummary(conversations) }, undefined, 2)}\n`;
}

export function suiteToJunit(answers: readonly TestResult[], ms: number, drawn?: FuzzSummary): string {
  const cases = answers.map((answer): JunitCase => {
    const { name, isAdvice } = answer.testCase;
    switch (answer.outcome) {
      case 'passed':
        return { name, outcome: 'passed' };
      case 'failed': {
        const message = `${describeRule(answer.rule)} Expected ${answer.expected}; ${answer.seen}`;
        if (isAdvice === true) return { name, outcome: 'skipped', message };
        const text = renderConversation(answer.transcript).join('\n');
        return { name, outcome: 'failure', type: answer.rule, message, text };
      }
      case 'inconclusive':
        return { name, outcome: 'error', type: 'not-set-up', message: describeInconclusive(answer) };
      case 'skipped':
        return { name, outcome: 'skipped', message: describeSkip(answer.skipped) };
    }
  });
  if (drawn !== undefined) cases.push(caseOf(drawn));
  if (drawn?.skippedDiskSteps !== undefined)
    cases.push({ name: diskStepsName, outcome: 'skipped', message: describeSkip(drawn.skippedDiskSteps) });
  return junitXml('raft-lab rules', ms, [{ name: 'raft-lab rules', ms, cases }]);
}

function caseOf(drawn: FuzzSummary): JunitCase {
  const name = stepsName;
  const { failure } = drawn;
  if (failure !== undefined) {
    const { rule, expected, seen, transcript } = failure;
    const message = `${describeFuzzFailure(failure).says} Expected: ${expected} Seen: ${seen}`;
    const text = renderConversation(transcript).join('\n');
    return { name, outcome: 'failure', type: rule ?? name, message, text };
  }
  if ('examined' in drawn) return { name, outcome: 'passed' };
  return { name, outcome: 'error', type: 'undecided', message: describeSkip(drawn.skipped) };
}
