import { describeSkip, type Skip } from '../../support/check-outcome.ts';
import type { TestResult } from './test-result.ts';

export interface SkippedCases {
  readonly skipped: Skip;
  readonly names: readonly string[];
}

/**
 * Groups the skipped test cases by the reason for skipping. The groups that were skipped because this machine
 * cannot inject disk faults come last, so that they are printed next to the summary.
 */
export function skippedCases(results: readonly TestResult[]): readonly SkippedCases[] {
  const all = results
    .filter((result) => result.outcome === 'skipped')
    .toSorted((a, b) => Number(a.cause === 'disk-faults') - Number(b.cause === 'disk-faults'));
  return [...Map.groupBy(all, describeSkip).values()].flatMap((group) =>
    group[0] === undefined ? [] : { skipped: group[0], names: group.map(({ name }) => name) },
  );
}
