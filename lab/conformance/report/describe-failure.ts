/** The text of a failure, shared by the terminal output and the HTML page. */
import { describeRule } from '../../check/invariants/catalogue.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { FuzzFailure } from '../runner/suite-result.ts';
import type { SuiteFinding } from '../runner/findings.ts';
import { describeReports, reportsOf } from './bug-reports.ts';

/**
 * The test case names under which reports list the results of fuzzing. They must not change, because CI
 * systems track JUnit results by name.
 */
export const fuzzCaseName = 'drawn-steps';
export const diskFuzzCaseName = 'drawn-steps-with-disk-faults';

export interface FailureDescription {
  /** The name of the test case. */
  readonly name: string;
  /** The violated rule, as a sentence. */
  readonly title: string;
  /** Pairs of a label and a short text. */
  readonly rows: readonly (readonly [string, string])[];
  readonly transcript: readonly TranscriptEntry[];
}

const namesShown = 4;

/** Lists the first few names, and counts the rest. */
export function listNames(names: readonly string[], shown = namesShown): string {
  const more = names.length - shown;
  return `${names.slice(0, shown).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Returns a text such as "1 finding in 83 failed test cases". */
export function countFindings(findings: readonly SuiteFinding[]): string {
  const failed = findings.reduce((sum, { others }) => sum + 1 + others.length, 0);
  return `${findings.length} ${findings.length === 1 ? 'finding' : 'findings'} in ${failed} failed test ${failed === 1 ? 'case' : 'cases'}`;
}

/** @param othersShown how many of the other failed test cases are named */
export function describeFinding(
  { evidence, others }: SuiteFinding,
  othersShown?: number,
): FailureDescription {
  const { testCase, rule, expected, seen, transcript, isCrash } = evidence;
  const rows = Object.entries({ test: testCase.says, expected, seen });
  const reports = isCrash === true ? [] : reportsOf(testCase, rule);
  if (reports.length > 0) rows.push(['similar', describeReports(reports)]);
  const names = others.map((other) => other.testCase.name);
  if (names.length > 0)
    rows.push([
      'also',
      `${names.length} more failed, probably from the same bug: ${listNames(names, othersShown)}`,
    ]);
  return {
    name: testCase.name,
    title:
      isCrash === true
        ? `The node crashed in a test of this rule: ${describeRule(rule)}`
        : describeRule(rule),
    rows,
    transcript,
  };
}

export function describeFuzzFailure({
  rule,
  steps,
  expected,
  seen,
  transcript,
  isUnconfirmed,
}: FuzzFailure): FailureDescription {
  const title =
    rule === undefined ? 'The node crashed, or sent an invalid response or message.' : describeRule(rule);
  const rows = Object.entries({ steps: steps.join(' '), expected, seen });
  if (isUnconfirmed)
    rows.push([
      'warning',
      'These steps did not fail in every replay, so a replay that passes does not prove a fix.',
    ]);
  return { name: fuzzCaseName, title, rows, transcript };
}
