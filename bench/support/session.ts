/** Helpers for all benchmarks: running programs, temporary directories, and writing results. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

/** The repository root. */
export const home = resolve(import.meta.dirname, '../..');

export const machine = {
  cpu: cpus()[0]?.model ?? 'unknown',
  cores: cpus().length,
  node: process.version,
} as const;

/** Runs a program in the repository, and returns its output. */
export function run(command: string, argv: readonly string[]): string {
  const { stdout, stderr, status, error } = spawnSync(command, argv, { cwd: home, encoding: 'utf8' });
  if (error !== undefined) {
    throw new Error(`${command} could not be run (${error.message}): it must be installed and on the path.`);
  }
  if (status !== 0) throw new Error(`${command} ${argv.join(' ')} exited with ${status}: ${stderr}`);
  return stdout;
}

/** Creates a temporary directory that is removed when this process exits, including on a signal. */
export function temporaryDirectory(name: string): string {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(1));
  const directory = mkdtempSync(join(tmpdir(), `${name}-`));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Ends the benchmark with a usage error. */
export function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  return process.exit(64);
}

/** Parses a flag's count, and exits with a usage error if it is none. */
export function countOf(flag: string, text: string): number {
  return /^[1-9]\d*$/.test(text)
    ? Number(text)
    : refuse(`${flag} must be a positive whole number, but is "${text}".`);
}

/** Writes a file of bench/results. */
export function publish(name: string, text: string): void {
  writeFileSync(join(home, 'bench/results', name), text);
  console.log(`Wrote bench/results/${name}`);
}

export function writeResults(file: string, results: object): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(results, null, 1)}\n`);
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length / 2;
  return ((sorted[Math.ceil(middle) - 1] ?? NaN) + (sorted[Math.floor(middle)] ?? NaN)) / 2;
}
