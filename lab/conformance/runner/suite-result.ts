/** The overall result of the conformance suite and of the fuzzing that may follow it. */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { CheckOutcome, Skip } from '../../support/check-outcome.ts';
import { allCases } from '../cases/all-cases.ts';
import type { FailedResult, TestResult } from './test-result.ts';
import type { Failure } from '../../check/expected/expected-failures.ts';
import type { CheckName } from '../harness/outcome.ts';

/**
 * The result of fuzzing. The field `examined` is set if at least one sequence of steps passed. If none
 * passed, the field `skipped` is set instead.
 */
export type FuzzSummary = CheckOutcome & {
  /** The number of sequences that passed. */
  readonly passed: number;
  /** One message per inconclusive sequence, giving the reason, such as an overloaded machine. */
  readonly inconclusive: readonly string[];
  readonly failure: FuzzFailure | undefined;
  /** The first sequence for each rule whose violation the user has accepted. Fuzzing continued after them. */
  readonly expected?: readonly Failure[];
  /** Set if fuzzing had to leave out power cuts and disk stalls. Explains why, and how to enable them. */
  readonly skippedDiskSteps?: Skip | undefined;
};

export interface FuzzFailure extends Pick<
  FailedResult,
  'expected' | 'seen' | 'needsExpected' | 'transcript' | 'output'
> {
  /** The seed from which the failing steps can be generated again. */
  readonly seed: number;
  /** The violated Raft rule, if the failure names one. */
  readonly rule: RaftRuleName | undefined;
  /** The name of the failed check, which need not be a Raft rule. */
  readonly check?: CheckName;
  /** A description of each step that remains after shrinking. */
  readonly steps: readonly string[];
  /**
   * Set if the steps failed once, but did not fail reliably when replayed. The steps are then left unshrunk.
   */
  readonly isUnconfirmed?: true;
}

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
 * Returns the exit code (see docs/results.md). The code is 1 if a test case or fuzzing failed. It is 3 if a
 * test case was inconclusive, if all test cases were skipped, or if fuzzing finished no sequence of steps.
 */
export function exitCodeOf(results: readonly TestResult[], fuzz?: FuzzSummary): 0 | 1 | 3 {
  const hasFuzzFailed = (fuzz?.failure ?? fuzz?.expected?.[0]) !== undefined;
  return failedCases(results).length > 0 || hasFuzzFailed ? 1 : exitCodeIgnoringFailures(results, fuzz);
}

/** Returns the exit code if every failure is an expected one. */
export function exitCodeIgnoringFailures(results: readonly TestResult[], fuzz?: FuzzSummary): 0 | 3 {
  if (results.some(({ outcome }) => outcome === 'inconclusive')) return 3;
  if (fuzz !== undefined && 'skipped' in fuzz) return 3;
  const hasRun = results.some(({ outcome }) => outcome !== 'skipped');
  return hasRun || (results.length === 0 && fuzz !== undefined) ? 0 : 3;
}
