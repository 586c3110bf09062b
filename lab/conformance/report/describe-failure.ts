/** The text of a failure, shared by the terminal output and the HTML page. */
import { describeRule } from '../../check/invariants/catalogue.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { FuzzFailure } from '../runner/suite-result.ts';
import type { FailedResult } from '../runner/test-result.ts';
import { describeReports, reportsOf } from './bug-reports.ts';

export interface FailureDescription {
  readonly name: string;
  readonly says: string;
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
  const rows = Object.entries({ asked: testCase.says, expected, seen });
  const reports = reportsOf(testCase, rule);
  if (reports.length > 0) rows.push(['known', describeReports(reports)]);
  return { name: testCase.name, says: describeRule(rule), rows, transcript };
}

export function describeFuzzFailure({
  rule,
  steps,
  expected,
  seen,
  transcript,
}: FuzzFailure): FailureDescription {
  const says = rule === undefined ? 'The node misleads its clients or its peers.' : describeRule(rule);
  const rows = Object.entries({ asked: steps.join(' '), expected, seen });
  return { name: 'drawn-steps', says, rows, transcript };
}
