/** The verdict of the conformance tests in words, shared by the HTML page and the Markdown summary. */
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { newFindings } from '../runner/expected-results.ts';
import { skippedCases, type SkippedCases } from '../runner/skipped-cases.ts';
import { exitCodeIgnoringFailures, type FuzzSummary } from '../runner/suite-result.ts';
import type { TestResult } from '../runner/test-result.ts';
import { countFindings, fuzzCaseName, fuzzSkips } from './describe-failure.ts';

export function suiteHeadline(
  results: readonly TestResult[],
  fuzz: FuzzSummary | undefined,
  comparison: Comparison | undefined,
): string {
  const findings = newFindings(results, comparison);
  if (findings.length > 0) return countFindings(findings);
  if (fuzz?.failure !== undefined) return 'Fuzzing found a violation';
  const hasExpected = comparison !== undefined && comparison.expected.length > 0;
  if (exitCodeIgnoringFailures(results, fuzz) !== 0)
    return `Inconclusive: no ${hasExpected ? 'new ' : ''}violation was found, but some test cases did not complete`;
  const skipped = suiteSkips(results, fuzz).flatMap(({ names }) => names).length;
  if (skipped === 0) return hasExpected ? 'Only expected failures were found' : 'All test cases passed';
  return `${hasExpected ? 'Only expected failures were found' : 'No violation was found'}; ${skipped} skipped`;
}

/** Returns the skipped test cases and the skipped parts of fuzzing. */
export function suiteSkips(
  results: readonly TestResult[],
  fuzz: FuzzSummary | undefined,
): readonly SkippedCases[] {
  if (fuzz === undefined || fuzz.failure !== undefined) return skippedCases(results);
  return [
    ...skippedCases(results),
    ...('skipped' in fuzz ? [{ names: [fuzzCaseName], skipped: fuzz.skipped }] : []),
    ...fuzzSkips(fuzz).map(({ name, ...skipped }) => ({ names: [name], skipped })),
  ];
}
