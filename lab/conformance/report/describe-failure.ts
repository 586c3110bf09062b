/** The text of a failure, shared by the terminal output and the HTML page. */
import { describeRule } from '../../check/invariants/catalogue.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { FuzzFailure } from '../runner/suite-result.ts';
import type { FailedResult } from '../runner/test-result.ts';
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

export function describeCaseFailure({
  testCase,
  rule,
  expected,
  seen,
  transcript,
}: FailedResult): FailureDescription {
  const rows = Object.entries({ test: testCase.says, expected, seen });
  const reports = reportsOf(testCase, rule);
  if (reports.length > 0) rows.push(['similar', describeReports(reports)]);
  return { name: testCase.name, title: describeRule(rule), rows, transcript };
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
