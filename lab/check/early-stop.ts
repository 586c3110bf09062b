/** Words the open checks of a run that has stopped at its failure. Only the failure explains why they are open. */
import type { CheckResult } from './check-result.ts';
import type { Facts } from './facts/facts.ts';
import { withEvidence, type PropertyResult } from './property.ts';

const cutShort = { summary: 'The run stopped at its failure, before this could be checked.', events: [] };
const remedy = 'Fix the failure first.';

export function hasStoppedAtFailure({ stoppedAt, phases }: Facts, results: readonly CheckResult[]): boolean {
  const hasFailed = results.some(({ outcome }) => outcome === 'failed');
  return stoppedAt !== undefined || (hasFailed && !phases.has('recover'));
}

/** Replaces the reasons that assume a whole run, such as too few operations on a busy machine. The outcome stays. */
export function asCutShort(result: PropertyResult): PropertyResult {
  const needsWholeRun = result.concern === 'coverage' || result.concern === 'liveness';
  return result.outcome === 'inconclusive' && needsWholeRun ? withEvidence(result, [cutShort]) : result;
}

/** A longer run, or another plan, would have stopped as well. */
export function withoutAdvice(skip: CheckResult<'skipped'>): CheckResult<'skipped'> {
  return skip.cause === 'no-evidence' || skip.cause === 'not-applicable' ? { ...skip, remedy } : skip;
}
