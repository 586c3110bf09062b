/** The exit codes, and their precedence. */
import type { CheckResult } from './check-result.ts';

/**
 * 0 for a pass, 1 for a safety violation, 2 for a liveness failure, 3 for an inconclusive result, and 4 for a failure
 * of the lab or its environment.
 */
export type ExitCode = 0 | 1 | 2 | 3 | 4;

export const failureCodes = { safety: 1, liveness: 2 } as const;

/** Nothing excuses a safety violation, but a failure of the lab may have caused a liveness failure. */
const precedence = [1, 4, 2, 3] as const;

export function worstExitCode(codes: readonly ExitCode[]): ExitCode {
  return precedence.find((code) => codes.includes(code)) ?? 0;
}

const verdicts = ['pass', 'fail', 'fail', 'undecided', 'error'] as const;

export function verdictOfExitCode(code: ExitCode): (typeof verdicts)[number] {
  return verdicts[code];
}

export function exitCodeOfChecks(checks: readonly CheckResult[]): ExitCode {
  return worstExitCode(checks.map(exitCodeOfCheck));
}

/** The exit code of everything that the user asked for, which is no pass if no check ran. */
export function exitCodeOfVerdict(checks: readonly CheckResult[]): ExitCode {
  return checks.every(({ outcome }) => outcome === 'skipped') ? 3 : exitCodeOfChecks(checks);
}

function exitCodeOfCheck(check: CheckResult): ExitCode {
  switch (check.outcome) {
    case 'passed':
      return 0;
    case 'failed':
      return check.isExpected === true ? 0 : failureCodes[check.concern];
    case 'skipped':
      return check.isRequired === true ? 3 : 0;
    case 'inconclusive':
      return check.cause === 'lab' ? 4 : 3;
  }
}
