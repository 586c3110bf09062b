const warned = new Set<string>();

/** Prints a line on standard error, once per test file. A test runner shows no message for a passing test. */
export function warnOnce(line: string): void {
  if (!warned.has(line)) process.stderr.write(`raft-lab: ${line}\n`);
  warned.add(line);
}
