/** A plan that a stage, a rubric or a step of the tutorial names. */
import * as z from 'zod';
import { bypassedLinks } from '../../check/judged-by.ts';
import { linearizableWrites } from '../../check/properties/linearizable-writes.ts';
import { propertyNames, workloadPropertyNames } from '../../check/verdict.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { readPlanFile } from '../../formats/plan/read-plan-file.ts';
import type { RunOptions } from '../cluster-stage.ts';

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

/** What a test is for, if that changes where it runs or what counts. */
export interface Purpose {
  /** Set for a step of the tutorial: the node may be unfinished, and must also follow the test cases' advice. */
  readonly isCheckpoint?: boolean | undefined;
  /** Set if the node's real sockets and files are under test too. */
  readonly isEndToEnd?: boolean | undefined;
}

/** One run. Its plan has the seed, and the properties by which it is judged. */
export interface SelectedPlan extends Pick<RunOptions, 'plan' | 'name' | 'fixed' | 'diskFaultsOptional'> {
  /** The plan for real time, if a slow machine needs longer limits. */
  readonly realPlan?: Plan;
  /** Set if the plan runs only in place of test cases that cannot test this node. */
  readonly isFallback?: boolean;
  /** If set, the run is reported as one check of this name, instead of one for each property. */
  readonly checkName?: string;
}
