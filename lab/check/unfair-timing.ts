/** Skips the properties that a correct node can fail because of the simulator, a limit of the lab, a client program or an early stop. */
import { skippedCheck } from './check-result.ts';
import type { Facts } from './facts/facts.ts';
import { excused, type PropertyOrSkip } from './property.ts';

/** The properties that assume that a node is fast and loses no messages whenever the plan has no fault. */
const boundTimesOrData = ['budget', 'compaction', 'coverage'];

const stoppedByLimit = {
  reason: 'the lab stopped the run when a node reached one of its limits',
  remedy: 'Fix the cause of that first.',
};

/** These bounds hold for a whole run, but not at every moment of it. */
const boundWholeRun = ['budget', 'compaction'];

const stoppedByViolation = {
  reason: 'the run was stopped at a violation of another property',
  remedy: 'Fix that first, or pass --keep-going.',
};

export function withoutUnfairTiming(facts: Facts, results: readonly PropertyOrSkip[]): PropertyOrSkip[] {
  const { timingSkipped, stoppedAt, history } = facts;
  const hasLimit = history.some(({ f }) => f === 'limit');
  const stall = history.find((event) => event.f === 'client-stall');
  return results.map((result) => {
    if (timingSkipped !== undefined && boundTimesOrData.includes(result.name))
      return skippedCheck(result.name, 'not-applicable', timingSkipped);
    if (result.outcome !== 'failed') return result;
    const isLate = result.concern === 'liveness';
    if (stoppedAt !== undefined && (isLate || boundWholeRun.includes(result.name)))
      return skippedCheck(result.name, 'no-evidence', stoppedByViolation);
    if (isLate && stall !== undefined)
      return excused(result, { summary: stall.value.message, events: [stall.index] });
    return hasLimit && isLate ? skippedCheck(result.name, 'no-evidence', stoppedByLimit) : result;
  });
}
