/** The text of a failure, shared by the terminal output and the reports. */
import { reportsOfRule } from '../../check/rules/bug-reports.ts';
import { describeRule, type RaftRuleName } from '../../check/rules/rules.ts';
import type { Row } from '../../results/report/failure-screen.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { failureHeadline, type CaseFailure } from '../fixture/case-result.ts';

/** Returns the proven rule, or else the kind of failure. */
export function titleOf({ provenRule, isCrash, isTimeout }: CaseFailure<CheckName>): string {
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
export function ruleRows(
  result: Pick<CaseFailure, 'provenRule' | 'expected' | 'seen' | 'needsExpected'>,
): Row[] {
  const { provenRule, expected } = result;
  if (provenRule !== undefined) return provenRuleRows(provenRule);
  return failureHeadline(result).includes(expected) ? [] : [['expected', expected]];
}

export function provenRuleRows(rule: RaftRuleName | undefined): Row[] {
  return rule === undefined ? [] : [['rule', describeRule(rule)]];
}

/** Returns the bug reports for the violated rule, which may differ from the rule that the test case is about. */
export function reportsOf(testCase: TestCase, rule: RaftRuleName): readonly string[] {
  return rule === testCase.rule ? (testCase.reports ?? []) : reportsOfRule(rule);
}
