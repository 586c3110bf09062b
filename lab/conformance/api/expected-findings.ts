/** Compares the failed API checks with the user's expected failures. */
import {
  compareFailures,
  isExpected,
  type Comparison,
  type ExpectedFailures,
  type ObservedFailure,
} from '../../check/expected/expected-failures.ts';
import type { CheckFinding, FailedCheck } from './finding.ts';

/** An exit has its own rule, so that an accepted wrong response cannot hide a crash. */
function observed({ name, seen, hasExited }: FailedCheck): ObservedFailure {
  return { api: name, seen, ...(hasExited && { rule: 'runs-on' }) };
}

export function isExpectedFinding(list: ExpectedFailures | undefined, finding: CheckFinding): boolean {
  return finding.outcome === 'failed' && isExpected(list, observed(finding));
}

export function compareFindings(
  list: ExpectedFailures,
  findings: readonly CheckFinding[],
): Omit<Comparison, 'exitCode'> {
  const failures = findings.filter((finding) => finding.outcome === 'failed').map(observed);
  return compareFailures(list, failures, ({ api }) =>
    findings.some(({ name, outcome }) => name === api && outcome === 'passed'),
  );
}
