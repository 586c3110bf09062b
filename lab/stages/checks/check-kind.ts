/** What tells API checks and test cases apart for the runner, and how the user's expected failures apply to both. */
import type { CheckResult } from '../../check/check-result.ts';
import {
  compareFailures,
  isExpected,
  type Comparison,
  type ExpectedFailure,
  type ExpectedFailures,
  type ObservedFailure,
} from '../../check/expected/expected-failures.ts';
import { labelOf } from './reported-check.ts';

export interface Named {
  readonly name: string;
}

export interface CheckKind<Result> {
  /** What one check is called in a sentence. */
  readonly noun: string;
  /** Returns the failure as a file of expected failures names it, or undefined if the result is no failure. */
  failureOf(result: Result): ObservedFailure | undefined;
  /** Returns the names of the checks that must all pass to show that an entry of that file no longer fails. */
  checksOf(entry: ExpectedFailure): readonly string[];
}

export function isAccepted<Result>(
  kind: CheckKind<Result>,
  list: ExpectedFailures | undefined,
  result: Result,
): boolean {
  const failure = kind.failureOf(result);
  return failure !== undefined && isExpected(list, failure);
}

export function isNewFailure<Result>(
  kind: CheckKind<Result>,
  list: ExpectedFailures | undefined,
  result: Result,
): boolean {
  return kind.failureOf(result) !== undefined && !isAccepted(kind, list, result);
}

export function compareResults<Result extends CheckResult>(
  kind: CheckKind<Result>,
  list: ExpectedFailures,
  results: readonly Result[],
): Omit<Comparison, 'exitCode'> {
  const passed = new Set(results.filter((result) => labelOf(result) === 'passed').map(({ name }) => name));
  const failures = results.flatMap((result) => kind.failureOf(result) ?? []);
  return compareFailures(list, failures, (entry) => {
    const names = kind.checksOf(entry);
    return names.length > 0 && names.every((name) => passed.has(name));
  });
}
