/** The overall result of the conformance suite and of the fuzzing that may follow it. */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { SkippedCheck } from '../../check/property.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import type { CheckOutcome, Skip } from '../../support/check-outcome.ts';
import { allCases } from '../cases/all-cases.ts';
import type { FailedResult, TestResult } from './test-result.ts';
import type { Failure } from '../../check/expected/expected-failures.ts';
import type { CheckName } from '../harness/outcome.ts';

/**
 * The result of fuzzing. The field `examined` is set if at least one run passed. If none
 * passed, the field `skipped` is set instead.
 */
export type FuzzSummary = CheckOutcome & {
  /** The number of runs that passed. */
  readonly passed: number;
  /** One message per inconclusive run, giving the reason, such as an overloaded machine. */
  readonly inconclusive: readonly string[];
  readonly failure: FuzzFailure | undefined;
  /** The first run for each rule whose violation the user has accepted. Fuzzing continued after them. */
  readonly expected?: readonly Failure[];
  /** Set if fuzzing had to leave out power cuts and disk stalls. Explains why, and how to enable them. */
  readonly skippedDiskSteps?: Skip | undefined;
  /** The kinds of faults that the node or its peer protocol does not support. */
  readonly skippedFaults?: readonly SkippedCheck[];
};

/** The folder next to the reports in which fuzzing keeps runs. */
export const fuzzRunsFolder = 'fuzz';

export interface FuzzFailure extends Pick<FailedResult, 'expected' | 'seen' | 'transcript'> {
  /** The seed from which the plan can be generated again. */
  readonly seed: number;
  /** The violated Raft rule, if the failure names one. */
  readonly rule: RaftRuleName | undefined;
  /** The name of the failed check, which need not be a Raft rule. */
  readonly check?: CheckName | undefined;
  /** The failed property, if no check corresponds to it. */
  readonly property?: string | undefined;
  /** The events that explain the failure. */
  readonly steps: readonly string[];
  /** The name of the failed run in `fuzzRunsFolder`. */
  readonly run: string;
  readonly screen: FailureScreen;
  /** Set if the failure has no reproducer, and its run depends on real timing. */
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
 * test case was inconclusive, if all test cases were skipped, or if fuzzing had no run that passed.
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
