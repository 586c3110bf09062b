/** Formats the benchmark's results as a table in Markdown. */
import type { Measurement } from './measure.ts';

export type StoreResult = { readonly store: string } & (Measurement | { readonly notRun: string });

const headings = [
  ...['store', 'release', 'verdict', 'scenarios', 'episodes', 'changes', 'installs'],
  ...['time', 'peak MiB'],
];
const unknown = '-';
/** By the exit codes of docs/reference/results.md. */
const verdicts: Readonly<Record<number, string>> = {
  0: 'pass',
  1: 'FAIL (safety)',
  2: 'FAIL (liveness)',
  3: 'inconclusive',
  4: 'error of the lab',
  64: 'set-up error',
};

const seconds = (ms: number): string => `${Math.round(ms / 1_000)} s`;

export function hasPassed(result: StoreResult): boolean {
  return !('notRun' in result) && result.exitCode === 0 && result.hasVerdict;
}

export function verdictOf(result: StoreResult): string {
  if ('notRun' in result) return 'not run';
  const { exitCode, hasVerdict, expectedFailures } = result;
  if (exitCode === null) return 'killed';
  // A crash of the lab exits with code 1 too.
  if (!hasVerdict && exitCode <= 3) return `no verdict (exit code ${exitCode})`;
  const verdict = verdicts[exitCode] ?? `exit code ${exitCode}`;
  return expectedFailures === 0 ? verdict : `${verdict}, ${expectedFailures} expected`;
}

function cellsOf(result: StoreResult): string[] {
  if ('notRun' in result) return [result.store, unknown, verdictOf(result)];
  const { store, release, scenarios, episodes, membershipChanges, snapshotInstalls, ms, peakMiB } = result;
  return [
    store,
    release,
    verdictOf(result),
    scenarios === undefined ? unknown : `${scenarios.ran} of ${scenarios.planned}`,
    ...[episodes, membershipChanges, snapshotInstalls].map((count) => String(count ?? unknown)),
    seconds(ms),
    peakMiB === undefined ? unknown : `${peakMiB}${result.usesContainers === true ? ' (lab only)' : ''}`,
  ];
}

export function formatTable(results: readonly StoreResult[]): string {
  const rows = results.map(cellsOf);
  const widths = headings.map((heading, at) =>
    Math.max(heading.length, ...rows.map((row) => row[at]?.length ?? 0)),
  );
  const line = (cells: readonly string[]): string =>
    `| ${widths.map((width, at) => (cells[at] ?? unknown).padEnd(width)).join(' | ')} |`;
  return [headings, widths.map((width) => '-'.repeat(width)), ...rows].map(line).join('\n');
}
