/** The verdict of the conformance tests in words. */
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { newFindings } from '../runner/expected-results.ts';
import { skippedCases } from '../runner/skipped-cases.ts';
import { exitCodeOfCases } from '../runner/suite-result.ts';
import type { TestResult } from '../runner/test-result.ts';
import { countFindings } from './describe-failure.ts';

export function suiteHeadline(results: readonly TestResult[], comparison: Comparison | undefined): string {
  const findings = newFindings(results, comparison);
  if (findings.length > 0) return countFindings(findings);
  const hasExpected = comparison !== undefined && comparison.expected.length > 0;
  if (exitCodeOfCases(results, () => true) !== 0)
    return `Inconclusive: no ${hasExpected ? 'new ' : ''}violation was found, but some test cases did not complete`;
  const skipped = skippedCases(results).flatMap(({ names }) => names).length;
  if (skipped === 0) return hasExpected ? 'Only expected failures were found' : 'All test cases passed';
  return `${hasExpected ? 'Only expected failures were found' : 'No violation was found'}; ${skipped} skipped`;
}
