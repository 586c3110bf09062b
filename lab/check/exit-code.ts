/** The exit codes, and their precedence. */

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
