/** Compares the results of test cases with the user's expected failures. */
import {
  compareFailures,
  describeId,
  isExpected,
  type Comparison,
  type ExpectedFailure,
  type ExpectedFailures,
  type Failure,
} from '../../check/expected/expected-failures.ts';
import { allCases } from '../cases/all-cases.ts';
import type { CheckName } from '../harness/outcome.ts';
import { stepsCaseName } from '../steps/steps-case.ts';
import { exitCodeIgnoringFailures, failedCases, type FuzzFailure, type FuzzSummary } from './suite-result.ts';
import type { FailedResult, TestResult } from './test-result.ts';
import { findingsOf, type CaseGroup } from './findings.ts';

type SuiteComparison = Comparison & { readonly exitCode: 0 | 1 | 3 };

function failureOf({ testCase, rule, seen, isCrash, ownResult }: FailedResult<CheckName>): Failure {
  // A crash has a name of its own, so that an entry for the test case's rule does not accept it.
  const violated = isCrash === true ? 'runs-on' : rule;
  const isCutShort = testCase.name !== stepsCaseName && violated !== testCase.rule && ownResult === undefined;
  return { case: testCase.name, rule: violated, seen, ...(isCutShort && { isCutShort }) };
}

export function failsAsExpected(list: ExpectedFailures | undefined, result: TestResult<CheckName>): boolean {
  return (
    result.outcome === 'failed' && result.testCase.isAdvice !== true && isExpected(list, failureOf(result))
  );
}

/** Returns the expected failure that a result counts as, if there is one. */
export function expectedIn(
  comparison: Comparison | undefined,
  result: TestResult<CheckName>,
): Comparison['expected'][number] | undefined {
  if (result.outcome !== 'failed') return undefined;
  const id = describeId(failureOf(result));
  return comparison?.expected.find((failure) => describeId(failure) === id);
}

/** Returns the findings that the unexpected failures form. An expected failure never absorbs a new one. */
export function newFindings(
  results: readonly TestResult[],
  comparison: Comparison | undefined,
): readonly CaseGroup[] {
  const setting = results.some(({ isCourseCode }) => isCourseCode) ? 'course' : 'general';
  const unexpected = results.filter((result) => expectedIn(comparison, result) === undefined);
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
      entries.some((entry) => (entry.case ?? entry.property) === undefined) &&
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

function failureOfFuzzing({ property, check, seen }: FuzzFailure): Failure {
  return property === undefined ? { case: stepsCaseName, rule: check, seen } : { property, seen };
}

/** Compares the results of the conformance suite, and of the fuzzing after it, with the expected failures. */
export function compareSuite(
  list: ExpectedFailures | undefined,
  results: readonly TestResult[],
  fuzz?: FuzzSummary,
): SuiteComparison | undefined {
  if (list === undefined) return undefined;
  const { failure, expected = [] } = fuzz ?? {};
  const failures = [
    ...failedCases(results).map(failureOf),
    ...expected,
    ...(failure ? [failureOfFuzzing(failure)] : []),
  ];
  const hasFuzzPassed = fuzz !== undefined && 'examined' in fuzz && failure === undefined;
  const comparison = compareFailures(list, failures, (entry) =>
    entry.case === stepsCaseName ? hasFuzzPassed : hasPassed(entry, results),
  );
  return {
    ...comparison,
    exitCode: comparison.unexpected.length > 0 ? 1 : exitCodeIgnoringFailures(results, fuzz),
  };
}

/**
 * Compares the results of reproducers with the expected failures. A reproducer of steps that passes shows
 * nothing about an entry, because the entry may stand for other steps.
 */
export function compareReplays(
  list: ExpectedFailures | undefined,
  results: readonly TestResult<CheckName>[],
): SuiteComparison | undefined {
  if (list === undefined) return undefined;
  const failures = results.flatMap((result) => (result.outcome === 'failed' ? failureOf(result) : []));
  const comparison = compareFailures(list, failures, (entry) => hasPassed(entry, results));
  const isOpen = results.some(({ outcome }) => outcome === 'inconclusive' || outcome === 'skipped');
  return { ...comparison, exitCode: comparison.unexpected.length > 0 ? 1 : isOpen ? 3 : 0 };
}

/** Returns whether the entry's test case passed or, for an entry with only a rule, every test case of that rule. */
function hasPassed(entry: ExpectedFailure, results: readonly TestResult<CheckName>[]): boolean {
  if (entry.property !== undefined) return false;
  const cases = allCases.filter(({ name, rule }) =>
    entry.case === undefined ? rule === entry.rule : name === entry.case,
  );
  const isPassed = (name: string): boolean =>
    results.some(({ testCase, outcome }) => testCase.name === name && outcome === 'passed');
  return cases.length > 0 && cases.every(({ name }) => isPassed(name));
}
