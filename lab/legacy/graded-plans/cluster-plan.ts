/**
 * The default run as the released rubrics have it. A journal stores only its seed, so a late submission must get the
 * same plan again. In place of episodes, it has the pairs of a state and a fault that `pairs.json` lists.
 */
import type { Random } from '@raft-lab/workloads';
import { quietStableMs } from '../../formats/plan/generate/fixed-scenarios.ts';
import { planWithoutFaults, scenarioLimitsOf } from '../../formats/plan/generate/generate-plan.ts';
import { shapedPlan, type PlanShape } from '../../formats/plan/generate/plan-shape.ts';
import type { Chooser } from '../../formats/plan/generate/scenarios/chooser.ts';
import {
  builtIn,
  type Alternatives,
  type ScenarioSource,
} from '../../formats/plan/generate/scenarios/source.ts';
import { withDefaultScenarios } from '../../formats/plan/generate/scenarios/with-default-scenarios.ts';
import { generatedKinds, type Plan } from '../../formats/plan/plan.ts';
import table from './pairs.json' with { type: 'json' };

const load = { nodes: 5, durationMs: 60_000, rate: 400, workload: 'mixed' } as const;
const quietFromMs = 15_000;
const groups: Readonly<Record<string, readonly string[]>> = table.groups;

export function clusterPlan(shape: PlanShape, seed: number): Plan {
  return shapedPlan(shape, generatedKinds, (kinds) => {
    const options = { ...load, ...shape, seed, kinds };
    const plan = withDefaultScenarios(planWithoutFaults(options), scenarioLimitsOf(options), pairs);
    return plan.durationMs < quietFromMs ? plan : withQuietStep(plan);
  });
}

function withQuietStep(plan: Plan): Plan {
  const fault = { kind: 'quiet', target: 'majority', stableMs: quietStableMs(plan) } as const;
  return {
    ...plan,
    schedule: [{ id: 'q1', afterMs: plan.durationMs - 1, forMs: 1, fault }],
    scenarios: plan.scenarios?.map((scenario) => ({ ...scenario, before: 'q1' })),
  };
}

/** Returns every state once, each with its faults. The pairs that the plan does not have yet come first. */
function pairs(chooser: Chooser, random: Random): Alternatives[] {
  const shuffled = <Item>(items: readonly Item[]): Item[] => random.sample(items, items.length);
  return shuffled(table.states).map((state) =>
    shuffled(groups[state.group] ?? [])
      .flatMap((name) => table.faults.filter((fault) => fault.name === name))
      .map((fault) => pair(state, fault))
      .toSorted((a, b) => Number(chooser.has(a)) - Number(chooser.has(b))),
  );
}

function pair(state: (typeof table.states)[number], fault: (typeof table.faults)[number]): ScenarioSource {
  const [, ...majorities] = builtIn('partitions/two-majorities').text.split('\n\n');
  const lines = [
    builtIn(`states/${state.name}`).text.replace('\n', `; then ${fault.title}\n`),
    ...fault.lines,
    ...(fault.endsWithMajorities ? [...state.settling, ...majorities] : []),
  ];
  return { name: `${state.name}/${fault.name}`, text: lines.join('\n') };
}
