/** Earlier releases compiled a scenario: its faults were steps of the schedule, and its actions were stored beside its text. */
import * as z from 'zod';
import { eventNames } from '../../scenario/event-names.ts';
import { selectors } from '../../scenario/actions/naming.ts';
import { clusterStates, nodeStates } from '../../scenario/actions/waits.ts';
import { features } from '../plan/features.ts';
import { isTriggered, planSchema, type Plan } from '../plan/plan.ts';
import { scenarioSchema, type PlannedScenario } from '../plan/scenario/planned-scenario.ts';
import { migrateCompiledText, migrateShrunkHeader } from './scenario.ts';

const [string, number] = [z.string(), z.int()];

// prettier-ignore
const actionSchema = z.strictObject({
  kind: z.enum(['let', 'inject', 'end', 'sleep', 'wait', 'perform', 'send', 'read-back', 'converge']),
  name: string, selector: z.enum(selectors), step: string, steps: z.array(string), ms: number,
  until: z.enum([...eventNames, ...nodeStates, ...clusterStates, 'prints', 'traffic']), nodes: string, pattern: string,
  f: z.enum(['read', 'write']), key: string, value: string, count: number, except: string, bytes: number, at: string,
  withinMs: number, line: number, isOptional: z.literal(true),
}).partial();

const storedScenarioSchema = scenarioSchema.extend({
  features: z.array(z.enum(features)).optional(),
  actions: z.array(actionSchema).optional(),
});

/** A plan of any release. */
export const storedPlanSchema = planSchema.extend({ scenarios: z.array(storedScenarioSchema).optional() });
export type StoredPlan = z.infer<typeof storedPlanSchema>;

export function migratePlan(plan: StoredPlan): Plan {
  if (plan.scenarios === undefined) return plan;
  if (plan.scenarios.some(({ actions }) => actions !== undefined)) return decompile(plan);
  return {
    ...plan,
    scenarios: plan.scenarios.map(({ features: _, ...each }) => ({
      ...each,
      text: migrateShrunkHeader(each.text),
    })),
  };
}

/** Replaces compiled scenarios, whose faults were steps of the schedule, by their texts. */
function decompile(plan: StoredPlan): Plan {
  const { schedule, scenarios = [] } = plan;
  const byName = new Map(scenarios.map((scenario) => [scenario.name, scenario]));
  const steps: Plan['schedule'] = [];
  const kept = new Map<string, PlannedScenario>();
  const waiting: PlannedScenario[] = [];
  for (const step of schedule) {
    const compiled = byName.get(step.round ?? '');
    if (compiled === undefined) {
      steps.push(step);
      if (!isTriggered(step)) for (const scenario of waiting.splice(0)) scenario.before = step.id;
    } else if (!kept.has(compiled.name)) {
      const { name, isCore } = compiled;
      const text = migrateCompiledText(compiled.text, name, plan.nodes.length);
      const scenario = { name, text, ...(isCore && { isCore }), idPrefix: step.id.replace(/\d+$/, '') };
      kept.set(name, scenario);
      waiting.push(scenario);
    }
  }
  return { ...plan, schedule: steps, scenarios: [...kept.values()] };
}
