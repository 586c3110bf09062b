/** The skipped test cases of a run, grouped by their reason. */
import { describeSkip, type Skip } from '../../support/check-outcome.ts';
import type { CaseReport } from './run-case.ts';

export interface SkippedCases {
  readonly skipped: Skip;
  readonly names: readonly string[];
}

/** Those that this machine cannot run come last, next to the summary. */
export function skippedCases(answers: readonly CaseReport[]): readonly SkippedCases[] {
  const all = answers
    .filter((answer) => answer.outcome === 'not-asked')
    .toSorted(
      (one, other) => Number(one.skipCause === 'disk-faults') - Number(other.skipCause === 'disk-faults'),
    );
  return [...Map.groupBy(all, ({ skipped }) => describeSkip(skipped)).values()].flatMap((alike) =>
    alike[0] === undefined
      ? []
      : { skipped: alike[0].skipped, names: alike.map(({ question }) => question.name) },
  );
}
