/** Splits a scenario into its lines, and reports the invalid ones together. */
import { FileError, problemsShown, type Problem } from '../support/file-error.ts';
import { LineError } from './line.ts';

const advice = 'The lines of a scenario are described in docs/reference/scenario-files.md.';

export function hasSeparateClocks(text: string): boolean {
  return /^[^\S\r\n\u2028\u2029]*clocks\s/m.test(text);
}

/**
 * Passes each line to `read`, and returns the lines.
 * @throws FileError with the lines for which `read` threw a `LineError`. Reading ends if they cannot all be shown
 */
export function readLines(
  written: string,
  file: string,
  read: (text: string, number: number) => void,
): string[] {
  const lines = written.split(/\r\n?|\n/);
  const problems: Problem[] = [];
  for (const [at, text] of lines.entries()) {
    try {
      read(text, at + 1);
    } catch (error) {
      if (!(error instanceof LineError)) throw error;
      if (problems.length === problemsShown)
        throw new FileError(file, problems, `There are more errors, from line ${at + 1} on. ${advice}`);
      problems.push({ line: at + 1, message: error.message });
    }
  }
  if (problems.length > 0) throw new FileError(file, problems, advice);
  return lines;
}

/** Returns an error about the scenario as a whole. */
export function scenarioError(file: string, message: string): FileError {
  return new FileError(file, [{ line: undefined, message }], advice);
}
