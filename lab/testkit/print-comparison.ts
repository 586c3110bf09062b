import type { Comparison } from '../check/expected/expected-failures.ts';
import { comparisonLines } from '../results/report/comparison.ts';

/** Prints the expected failures on standard error, because a test runner shows no message for a passing test. */
export function printComparison(comparison: Comparison | undefined): void {
  const lines = comparisonLines(comparison);
  if (lines.length > 0) process.stderr.write(`raft-lab: ${lines.join('\n')}\n`);
}
