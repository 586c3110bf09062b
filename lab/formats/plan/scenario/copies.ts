/** The setting `copies` of a scenario: a failure in real time needs luck, so its regression test runs several times. */
import { forkSeed } from '@raft-lab/workloads';
import { parseScenario } from '../../../scenario/parse-scenario.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import type { Plan } from '../plan.ts';

/** Returns the scenario of a plan that consists of nothing else. */
export function onlyScenario({ scenarios = [], schedule, voters }: Plan): Scenario | undefined {
  const [only, ...others] = scenarios;
  if (only === undefined || others.length + schedule.length > 0) return undefined;
  return parseScenario(only.text, { nodes: voters.length, onNoEffect: () => undefined });
}

export function copiesOf(plan: Plan): number {
  return onlyScenario(plan)?.copies ?? 1;
}

/** Every other copy keeps the seed, since the failure may depend on its choices. */
export function copyOf(plan: Plan, index: number): Plan {
  return index % 2 === 0 ? plan : { ...plan, seed: forkSeed(plan.seed, `copy ${index}`) };
}
