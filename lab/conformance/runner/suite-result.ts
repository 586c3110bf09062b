/** The overall result of the conformance suite and of the fuzzing that may follow it. */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { CheckOutcome, Skip } from '../../support/check-outcome.ts';
import { allCases } from '../cases/all-cases.ts';
import type { FailedResult, TestResult } from './test-result.ts';

/**
 * The result of fuzzing. It has `examined` if at least one sequence of steps passed, and `skipped` otherwise.
 */
export type FuzzSummary = CheckOutcome & {
  /** The number of sequences that passed. */
  readonly passed: number;
  /** The reason for each sequence that neither passed nor failed, such as an overloaded machine. */
  readonly inconclusive: readonly string[];
  readonly failure: FuzzFailure | undefined;
  /** Set if the generated steps omitted power cuts and disk faults: the reason and the remedy. */
  readonly skippedDiskSteps?: Skip | undefined;
};

export interface FuzzFailure extends Pick<FailedResult, 'expected' | 'seen' | 'transcript'> {
  /** The seed from which the failing steps can be generated again. */
  readonly seed: number;
  /** The violated Raft rule, if the failure names one. */
  readonly rule: RaftRuleName | undefined;
  /** A description of each step that remains after shrinking. */
  readonly steps: readonly string[];
  /** Set if at least one replay of the steps did not repeat the failure. Such steps are not shrunk. */
  readonly isUnconfirmed?: true;
}

/**
 * Returns the failed test cases, except those that check only a recommendation. The order is that of the
 * suite, which puts causes before their consequences. A test case that found a violation of some other rule
 * than the one it targets comes last, because it locates the bug less precisely.
 */
export function failedCases(results: readonly TestResult[]): readonly FailedResult[] {
  const rank = ({ testCase, rule }: FailedResult): number =>
    allCases.indexOf(testCase) + (rule === testCase.rule ? 0 : allCases.length);
  return results
    .filter((result) => result.outcome === 'failed')
    .filter(({ testCase }) => testCase.isAdvice !== true)
    .toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Returns the exit code of docs/results.md: 1 for a failure, and 3 if a test case was inconclusive, if all
 * were skipped, or if fuzzing finished no sequence.
 */
export function exitCodeOf(results: readonly TestResult[], fuzz?: FuzzSummary): 0 | 1 | 3 {
  if (failedCases(results).length > 0 || fuzz?.failure !== undefined) return 1;
  if (results.some(({ outcome }) => outcome === 'inconclusive')) return 3;
  if (fuzz !== undefined && 'skipped' in fuzz) return 3;
  const hasRun = results.some(({ outcome }) => outcome !== 'skipped');
  return hasRun || (results.length === 0 && fuzz !== undefined) ? 0 : 3;
}
