/** Skips the properties that a correct node can fail because of what the simulator, a limit of the lab or a client program did to it. */
import type { Facts } from './facts/facts.ts';
import { skippedProperty, type PropertyResult, type UnjudgedProperty } from './property.ts';

type Result = PropertyResult | UnjudgedProperty;

/** These assume that a node is fast and loses no messages whenever the plan has no fault. */
const boundTimesOrData = ['available', 'budget', 'compaction', 'coverage'];

const stoppedByLimit = {
  reason: 'the lab stopped the run when a node reached one of its limits',
  remedy: 'Fix the cause of that first.',
};

export function withoutUnfairTiming({ timingSkipped, history }: Facts, results: readonly Result[]): Result[] {
  const hasLimit = history.some(({ f }) => f === 'limit');
  const stall = history.find((event) => event.f === 'client-stall');
  return results.map((result) => {
    if (timingSkipped !== undefined && boundTimesOrData.includes(result.name))
      return skippedProperty(result.name, timingSkipped, 'not-applicable');
    const isLate = 'verdict' in result && result.verdict === 'fail' && result.concern === 'liveness';
    if (isLate && stall !== undefined) {
      const excuse = { summary: stall.value.message, events: [stall.index] };
      return { ...result, verdict: 'undecided', evidence: [excuse, ...result.evidence] };
    }
    return hasLimit && isLate ? skippedProperty(result.name, stoppedByLimit, 'not-checked') : result;
  });
}
