/** Prints a progress line on standard error, so that standard output has only the results. */
export function logLine(line: string): void {
  process.stderr.write(`${line}\n`);
}
