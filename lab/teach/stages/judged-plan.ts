/** The plans that a rubric or a step of the tutorial names. */
import * as z from 'zod';
import { bypassedLinks } from '../../check/judged-by.ts';
import { linearizableWrites } from '../../check/properties/linearizable-writes.ts';
import { propertyNames, workloadPropertyNames } from '../../check/verdict.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { readPlanFile } from '../../formats/plan/read-plan-file.ts';

const judgedNames = [...propertyNames, ...workloadPropertyNames, linearizableWrites];
export const propertySchema = z.string().refine((text) => judgedNames.includes(text), {
  error: `must be one of the properties ${judgedNames.join(', ')}`,
});

/** Three nodes are the cheapest cluster that still exposes most bugs. */
const defaults: Plan = generatePlan({ seed: 0, nodes: 3, durationMs: 10_000, kinds: [], rate: 300 });

export function readSelectedPlan(file: string): Promise<Plan> {
  return readPlanFile(file, defaults);
}

/** These plans run only on nodes that implement the contract, so a bypass of the lab's links always counts. */
export function judgedPlan(plan: Plan, judgedBy: readonly string[]): Plan {
  return { ...plan, judgedBy: [...judgedBy, bypassedLinks] };
}
