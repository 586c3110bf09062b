import type { Fault, Plan } from './plan.ts';

const votersMin = 3;

/**
 * Returns a fault that takes `target` away from the other voters, of a kind that the plan uses. Returns undefined if
 * there is none, if the plan requires no election, or if the other voters are not a majority.
 */
export function failoverFault({ schedule, coverage, voters }: Plan, target: string): Fault | undefined {
  if (voters.length < votersMin || !coverage.some(({ name }) => name === 'elections')) return undefined;
  const faults: readonly Fault[] = [
    { kind: 'partition', shape: 'isolate', cut: 'close', target },
    { kind: 'kill', target },
    { kind: 'pause', target },
  ];
  return faults.find(({ kind }) => schedule.some(({ fault }) => fault.kind === kind));
}
