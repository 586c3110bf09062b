/** Says how many crash states and faults the crash-point test cases have tried. */
import { skippedCheck, type CheckResult } from '../../check/check-result.ts';
import type { CaseResult } from '../fixture/case-result.ts';

/** Counts only the test cases that passed. */
function countsOf(results: readonly CaseResult[]): { label: string; tried: number; all: number }[] {
  const sum = (kind: string): number =>
    results
      // Other test cases inject disk faults too, but these are not crash points.
      .filter(({ testCase }) => testCase.crashPlan !== undefined)
      .reduce((total, result) => total + (result.outcome === 'passed' ? (result.examined[kind] ?? 0) : 0), 0);
  return Object.entries({ crashStates: 'crash states', diskFaults: 'disk faults' })
    .map(([kind, label]) => ({ label, tried: sum(`${kind}Tried`), all: sum(kind) }))
    .filter(({ all }) => all > 0);
}

/** Returns a line for the page, if there were crash points. */
export function countCrashPoints(results: readonly CaseResult[]): string[] {
  const counts = countsOf(results).map(({ label, tried, all }) => `${tried} of ${all} ${label}`);
  return counts.length === 0 ? [] : [`Crash points: tried ${counts.join(' and ')}`];
}

export function crashPointGaps(results: readonly CaseResult[]): CheckResult<'skipped'>[] {
  if (countsOf(results).every(({ tried, all }) => tried >= all)) return [];
  const reason = 'only the crash points that are most likely to fail were tried';
  return [skippedCheck('crash-points', 'no-evidence', { reason, remedy: 'Add --thorough to try all.' })];
}
