/** The overall result of the conformance suite. */
import { failureCodes, worstExitCode, type ExitCode } from '../../check/exit-code.ts';
import { allCases } from '../cases/all-cases.ts';
import { concernOf } from './severity.ts';
import type { FailedResult, TestResult } from './test-result.ts';
import type { CheckName } from '../harness/outcome.ts';

/**
 * Returns the failed test cases, except those that check only a recommendation. They are in suite order,
 * which puts causes before their consequences. Test cases that failed on a rule other than their own come
 * last, because they locate the bug less precisely.
 */
export function failedCases(results: readonly TestResult[]): readonly FailedResult[] {
  const rank = ({ testCase, rule }: FailedResult): number =>
    allCases.findIndex((known) => known === testCase) + (rule === testCase.rule ? 0 : allCases.length);
  return results
    .filter((result) => result.outcome === 'failed')
    .filter(({ testCase }) => testCase.isAdvice !== true)
    .toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Returns the exit code that `rules.json` stores. Without any test case that ran, the result is inconclusive.
 * @param failures the failures that count
 */
export function exitCodeOf(
  results: readonly TestResult<CheckName>[],
  failures: readonly FailedResult<CheckName>[] = results
    .filter((result) => result.outcome === 'failed')
    .filter(({ testCase }) => testCase.isAdvice !== true),
): ExitCode {
  const outcomes = results.map(({ outcome }) => outcome);
  const isOpen = outcomes.includes('inconclusive') || outcomes.every((outcome) => outcome === 'skipped');
  return worstExitCode([isOpen ? 3 : 0, ...failures.map((failure) => failureCodes[concernOf(failure)])]);
}
