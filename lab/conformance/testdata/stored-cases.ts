/** For tests that run the test cases through the command line. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface StoredCase {
  readonly name: string;
  readonly rule: string;
  readonly outcome: string;
  readonly seen?: string;
  readonly isAdvice?: boolean;
  readonly cause?: string;
  readonly skipCause?: string;
  readonly examined?: Record<string, number>;
  readonly crash?: { readonly calls: readonly string[] };
}

/** Returns the arguments that run all test cases, or those that `flags` select with `--only`. */
export function verifyCases(...flags: readonly string[]): string[] {
  const stages = flags.includes('--only') ? [] : ['--stage', 'conformance,crash-points'];
  return ['verify', ...stages, '--keep-going', ...flags];
}

/** Returns the results of the test cases that `verify` has stored in the results folder `out`. */
export function storedCases(out: string): StoredCase[] {
  return globSync('{conformance,crash-points}/rules.json', { cwd: out }).flatMap(
    (file) => (JSON.parse(readFileSync(join(out, file), 'utf8')) as { answers: StoredCase[] }).answers,
  );
}
