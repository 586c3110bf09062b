/** The overall result of the conformance suite. */
import { exitCodeOfVerdict, type CheckStatus, type ExitCode } from '../../check/exit-code.ts';
import { knownCases } from '../cases/all-cases.ts';
import type { CheckName } from '../harness/outcome.ts';
import { concernOf } from './severity.ts';
import type { FailedResult, TestResult } from './test-result.ts';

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

/** Returns how a test case counts towards a verdict. */
export function statusOfCase<Outcome extends CheckStatus['outcome']>(
  result: TestResult<CheckName> & { readonly outcome: Outcome },
  isExpected?: boolean,
): Extract<CheckStatus, { readonly outcome: Outcome }>;
export function statusOfCase(result: TestResult<CheckName>, isExpected?: boolean): CheckStatus;
export function statusOfCase(result: TestResult<CheckName>, isExpected = false): CheckStatus {
  switch (result.outcome) {
    case 'passed':
    case 'skipped':
      return { outcome: result.outcome };
    case 'failed':
      return { outcome: 'failed', concern: concernOf(result), isExpected };
    case 'advice':
      return result.isRequired === true ? { outcome: 'inconclusive', cause: 'node' } : { outcome: 'passed' };
    case 'inconclusive':
      return { outcome: 'inconclusive', cause: result.wasOverloaded ? 'overload' : 'node' };
  }
}

export function exitCodeOfCases(
  results: readonly TestResult<CheckName>[],
  isExpected?: (result: TestResult<CheckName>) => boolean,
): ExitCode {
  return exitCodeOfVerdict(results.map((result) => statusOfCase(result, isExpected?.(result))));
}
