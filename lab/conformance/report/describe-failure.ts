/** The text of a failure, shared by the terminal output and the reports. */
import { describeRule, type RaftRuleName } from '../../check/rules/rules.ts';
import { describeLocation } from '../../explain/story/source-story.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { CaseGroup } from '../runner/findings.ts';
import {
  failureHeadline,
  type CrashReport,
  type DeviationResult,
  type FailedResult,
} from '../runner/test-result.ts';
import { describeReports, reportsOfRule } from '../../check/rules/bug-reports.ts';
import { type Row, severityRow } from '../../results/report/failure-screen.ts';
import type { TestCase } from '../harness/test-case.ts';

export interface FailureDescription {
  /** The name of the test case. */
  readonly name: string;
  /** The proven rule or the kind of failure, as a sentence. */
  readonly title: string;
  /** What went wrong, for the terminal. */
  readonly headline: string;
  /** Pairs of a label and a short text. */
  readonly rows: readonly Row[];
  readonly location?: FailedResult['location'];
  /** The actions of a reproducer. */
  readonly steps?: readonly string[] | undefined;
  /** The file operations before a crash. */
  readonly crash?: CrashReport | undefined;
  readonly transcript: readonly TranscriptEntry[];
  /** What the node printed. */
  readonly output?: string | undefined;
  readonly isCrash?: true | undefined;
}

const namesShown = 4;

/** Lists the first few names, and counts the rest. */
export function listNames(names: readonly string[], shown = namesShown): string {
  const more = names.length - shown;
  return `${names.slice(0, shown).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Returns a text such as "1 finding in 83 failed test cases". */
export function countFindings(findings: readonly CaseGroup[]): string {
  const failed = findings.reduce((sum, { others }) => sum + 1 + others.length, 0);
  return `${findings.length} ${findings.length === 1 ? 'finding' : 'findings'} in ${failed} failed test ${failed === 1 ? 'case' : 'cases'}`;
}

export function locationRows({ location }: Pick<FailedResult, 'location'>): FailureDescription['rows'] {
  return location === undefined ? [] : [['shows at', `${describeLocation(location)}: ${location.action}`]];
}

/** Returns the proven rule, or else the kind of failure. */
export function titleOf({ provenRule, isCrash, isTimeout }: DeviationResult<CheckName>): string {
  if (provenRule !== undefined) return describeRule(provenRule);
  if (isCrash === true) return 'The node crashed.';
  return isTimeout === true
    ? 'The node stopped making progress, although its peers responded.'
    : 'The node did something that no correct Raft does.';
}

/**
 * Says what the node should have done: the proven rule, or else what was expected, unless the headline says that. What
 * the test case was written to check is left to the report, because the node may well do that right.
 */
export function ruleRows(result: DeviationResult<CheckName>): Row[] {
  const { provenRule, expected } = result;
  if (provenRule !== undefined) return provenRuleRows(provenRule);
  return failureHeadline(result).includes(expected) ? [] : [['expected', expected]];
}

export const foundBy = ({ name }: Pick<TestCase, 'name'>): Row => [
  'found by',
  `the test case ${name}`,
  'detail',
];

export function provenRuleRows(rule: RaftRuleName | undefined): Row[] {
  return rule === undefined ? [] : [['rule', describeRule(rule)]];
}

/** @param othersShown how many of the other failed test cases are named */
export function describeFinding(
  { evidence, others, ...impact }: CaseGroup,
  othersShown?: number,
): FailureDescription {
  const { testCase, provenRule, expected, seen, transcript, output, isCrash, crash, location } = evidence;
  const rows: Row[] = [...Object.entries({ test: testCase.says, expected, seen }), severityRow(impact)];
  const title = titleOf(evidence);
  const reports = provenRule === undefined ? [] : reportsOf(testCase, provenRule);
  if (reports.length > 0) rows.push(['similar', describeReports(reports), 'detail']);
  const names = others.map((other) => other.name);
  const alike =
    isCrash === true ? 'with a crash' : provenRule === evidence.rule ? 'under this rule' : 'in a similar way';
  if (names.length > 0)
    rows.push([
      'also',
      `${names.length} more failed ${location === undefined ? alike : `at this line or ${alike}`}: ${listNames(names, othersShown)}`,
    ]);
  return {
    name: testCase.name,
    title,
    location,
    headline: failureHeadline(evidence),
    rows,
    crash,
    transcript,
    output,
    isCrash,
  };
}

/** Returns the bug reports for the violated rule, which may differ from the rule that the test case is about. */
export function reportsOf(testCase: TestCase, rule: RaftRuleName): readonly string[] {
  return rule === testCase.rule ? (testCase.reports ?? []) : reportsOfRule(rule);
}
