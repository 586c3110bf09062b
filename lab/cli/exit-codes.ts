/**
 * The exit code of a command that found no failure, but could not check everything. It is not defined next to
 * `ExitCode` in `lab/check/verdict.ts`, because that module is slow to load.
 */
export const inconclusiveExitCode = 3;
