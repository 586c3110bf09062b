import type { Fault, Plan } from './plan.ts';
import { plannedFaults } from './scenario/plan-scenarios.ts';

/** The fewest that keep a majority without their leader. */
const votersMin = 3;

/**
 * Returns a fault that takes `target` away from the other voters, of a kind that the plan uses. Returns undefined if
 * there is none, if the plan requires no election, or if the other voters are not a majority.
 */
export function failoverFault(plan: Plan, target: string): Fault | undefined {
  const { coverage, voters, scenarios = [] } = plan;
  if (voters.length < votersMin || !coverage.some(({ name }) => name === 'elections')) return undefined;
  const faults: readonly Fault[] = [
    { kind: 'partition', shape: 'isolate', cut: 'close', target },
    { kind: 'kill', target },
    { kind: 'pause', target },
  ];
  // The core of a default run is long enough to depose any leader.
  const used = plannedFaults({ ...plan, scenarios: scenarios.filter(({ fillsTime }) => fillsTime) });
  return faults.find(({ kind }) => used.some((fault) => fault.kind === kind));
}
