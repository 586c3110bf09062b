/** Compares the results of test cases with the user's expected failures. */
import {
  isRuleOnly,
  type Comparison,
  type ExpectedFailure,
  type ExpectedFailures,
  type ObservedFailure,
  stepsCaseName,
} from '../../check/expected/expected-failures.ts';
import { compareResults, isAccepted, type CheckKind } from '../../stages/checks/check-kind.ts';
import { allCases } from '../cases/all-cases.ts';
import type { CheckName } from '../harness/outcome.ts';
import { findingsOf, type CaseGroup } from './findings.ts';
import { exitCodeOfCases } from './suite-result.ts';
import type { FailedResult, TestResult } from './test-result.ts';

function failureOf({ testCase, rule, seen, isCrash, ownResult }: FailedResult<CheckName>): ObservedFailure {
  // A crash has a name of its own, so that an entry for the test case's rule does not accept it.
  const violated = isCrash === true ? 'runs-on' : rule;
  const isCutShort = testCase.name !== stepsCaseName && violated !== testCase.rule && ownResult === undefined;
  return { case: testCase.name, rule: violated, seen, ...(isCutShort && { isCutShort }) };
}

export const caseKind: CheckKind<TestResult<CheckName>> = {
  noun: 'test case',
  failureOf: (result) => (result.outcome === 'failed' ? failureOf(result) : undefined),
  checksOf(entry: ExpectedFailure) {
    if (isRuleOnly(entry)) return allCases.filter(({ rule }) => rule === entry.rule).map(({ name }) => name);
    // A reproducer of steps that passes shows nothing about an entry, because the entry may stand for other steps.
    return entry.case === undefined || entry.case === stepsCaseName ? [] : [entry.case];
  },
};

/** Returns the findings that the unexpected failures form. An expected failure never absorbs a new one. */
export function newFindings(
  results: readonly TestResult[],
  list: ExpectedFailures | undefined,
): readonly CaseGroup[] {
  const setting = results.some(({ isCourseCode }) => isCourseCode) ? 'course' : 'general';
  const unexpected = results.filter((result) => !isAccepted(caseKind, list, result));
  return findingsOf(unexpected, setting);
}

/** How often a test case is repeated if a violation of an accepted rule cuts it short. */
const repeatsMax = 4;

/**
 * Runs a test case. A violation of a rule that the user accepts everywhere can stop the test case before its
 * own check, and so hide a new bug. In that case the test case is repeated until it reaches that check.
 */
export async function runPastExpected<Rule extends CheckName>(
  list: ExpectedFailures | undefined,
  run: () => Promise<TestResult<Rule>>,
): Promise<TestResult<Rule>> {
  const isInTheWay = (result: TestResult<Rule>): boolean => {
    if (result.outcome !== 'failed') return false;
    const failure = failureOf(result);
    const entries = list?.entries.filter(({ rule }) => rule === failure.rule) ?? [];
    return (
      failure.isCutShort === true &&
      entries.some(isRuleOnly) &&
      entries.every((entry) => entry.case !== failure.case)
    );
  };
  const first = await run();
  if (first.outcome !== 'failed' || !isInTheWay(first)) return first;
  for (let repeat = 0; repeat < repeatsMax; repeat += 1) {
    const next = await run();
    if (next.outcome === 'passed' || next.outcome === 'skipped') return { ...first, ownResult: next };
    if (!isInTheWay(next)) return next;
  }
  return first;
}

/** Compares the results of several replays with the expected failures. */
export function compareSuite(
  list: ExpectedFailures | undefined,
  results: readonly TestResult<CheckName>[],
): Comparison | undefined {
  const exitCode = exitCodeOfCases(results, (result) => isAccepted(caseKind, list, result));
  return list && { ...compareResults(caseKind, list, results), exitCode };
}
