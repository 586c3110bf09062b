/** The overall result of the conformance suite. */
import { exitCodeOfVerdict, type ExitCode } from '../../check/exit-code.ts';
import { knownCases } from '../cases/all-cases.ts';
import type { CheckName } from '../harness/outcome.ts';
import { asCheck, type FailedResult, type TestResult } from './test-result.ts';

/**
 * Returns the failed test cases in suite order,
 * which puts causes before their consequences. Test cases that failed on a rule other than their own come
 * last, because they locate the bug less precisely.
 */
export function failedCases(results: readonly TestResult[]): readonly FailedResult[] {
  const rank = ({ testCase, rule }: FailedResult): number =>
    knownCases.findIndex((known) => known === testCase) + (rule === testCase.rule ? 0 : knownCases.length);
  return results
    .filter((result) => result.outcome === 'failed')

    .toSorted((a, b) => rank(a) - rank(b));
}

export function exitCodeOfCases(
  results: readonly TestResult<CheckName>[],
  isExpected?: (result: TestResult<CheckName>) => boolean,
): ExitCode {
  return exitCodeOfVerdict(
    results.map((result) => ({ ...asCheck(result), isExpected: isExpected?.(result) === true })),
  );
}
