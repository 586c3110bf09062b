/** The text of a failure, shared by the terminal output and the reports. */
import { severityLabels, type Impact } from '../../check/rules/impacts.ts';
import { describeRule, raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import { describeLocation } from '../../results/story/source-story.ts';
import { raftRuleOf, type CheckName } from '../harness/outcome.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { CaseGroup } from '../runner/findings.ts';
import type { CrashReport, DeviationResult, FailedResult } from '../runner/test-result.ts';
import { describeReports, reportsOf } from './bug-reports.ts';

export interface FailureDescription {
  /** The name of the test case. */
  readonly name: string;
  /** The violated rule, as a sentence. */
  readonly title: string;
  /** What went wrong, for the terminal. */
  readonly headline: string;
  /** Pairs of a label and a short text. */
  readonly rows: readonly (readonly [string, string])[];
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

/** Says what the node did. */
export function failureHeadline({
  expected,
  seen,
  needsExpected,
}: Pick<FailedResult, 'expected' | 'seen' | 'needsExpected'>): string {
  return needsExpected === true ? `Expected ${expected}, but ${seen}` : seen;
}

/** Says what an inconclusive test case waited for. */
export function stuckHeadline({
  precondition,
  seen,
  exit,
}: {
  readonly precondition: string;
  readonly seen: string;
  readonly exit?: string | undefined;
}): string {
  return exit ?? `The test case got stuck at "${precondition}": ${seen}`;
}

const titleWithoutRule = 'The node crashed, or sent an invalid response or message.';

const titleOfTimeout = 'The node stopped making progress, although its peers responded.';

export function locationRows({ location }: Pick<FailedResult, 'location'>): FailureDescription['rows'] {
  return location === undefined ? [] : [['shows at', `${describeLocation(location)}: ${location.action}`]];
}

export function severityRow({ severity, consequence }: Impact): readonly [string, string] {
  return ['severity', `${severityLabels[severity]}. ${consequence}`];
}

/**
 * A timeout does not violate a safety rule. Nor does it show which rule is violated if it ends a test case before
 * the situation that the test case is about.
 */
export function titleOf({ rule: check, testCase, isCrash, isTimeout }: DeviationResult<CheckName>): string {
  const [rule, target] = [raftRuleOf(check), raftRuleOf(testCase.rule)];
  const isViolated =
    rule !== undefined && rule === (target ?? rule) && raftRules[rule].impact.severity !== 'data';
  return isTimeout === true && !isViolated ? titleOfTimeout : failureTitle(rule, isCrash);
}

/**
 * Says once what the node should have done. A test case words its own rule more precisely than the catalogue,
 * but says nothing about another rule.
 */
export function ruleRow(result: DeviationResult<CheckName>, isHandwritten = true): readonly [string, string] {
  const { rule, testCase, isCrash } = result;
  const title = titleOf(result);
  const namesRule = title !== titleWithoutRule && title !== titleOfTimeout;
  if (!isHandwritten) return ['rule', namesRule ? title : ''];
  if (!namesRule || isCrash === true) return ['test', testCase.says];
  return [
    'rule',
    rule === testCase.rule ? `${testCase.says.replace(/\.$/, '')} (${testCase.source}).` : title,
  ];
}

/** @param rule undefined if the failed check is not a Raft rule */
function failureTitle(rule: RaftRuleName | undefined, isCrash = false): string {
  if (rule === undefined) return titleWithoutRule;
  return isCrash ? `The node crashed in a test of this rule: ${describeRule(rule)}` : describeRule(rule);
}

/** @param othersShown how many of the other failed test cases are named */
export function describeFinding(
  { evidence, others, ...impact }: CaseGroup,
  othersShown?: number,
): FailureDescription {
  const { testCase, rule, expected, seen, transcript, output, isCrash, crash, location } = evidence;
  const rows = [...Object.entries({ test: testCase.says, expected, seen }), severityRow(impact)];
  const title = titleOf(evidence);
  const reports = isCrash === true || title === titleOfTimeout ? [] : reportsOf(testCase, rule);
  if (reports.length > 0) rows.push(['similar', describeReports(reports)]);
  const names = others.map((other) => other.testCase.name);
  const alike = isCrash === true ? 'with a crash' : 'under this rule';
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
