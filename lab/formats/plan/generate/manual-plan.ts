import { generatePlan, type PlanOptions } from './generate-plan.ts';
import type { Plan } from '../plan.ts';

interface ManualPlanOptions extends Pick<PlanOptions, 'times'> {
  readonly seed: number;
  readonly nodes: number;
  /** The number of extra nodes that can be added to the configuration. */
  readonly spares: number;
  /** Operations per second. */
  readonly rate: number;
}

/** Returns the initial plan of a manually driven run, whose duration and faults are decided while it runs. */
export function manualPlan({ seed, nodes, spares, rate, times }: ManualPlanOptions): Plan {
  const generated = generatePlan({ seed, nodes, durationMs: 1, kinds: [], rate, times });
  const names = Array.from({ length: spares }, (_, i) => `n${nodes + i + 1}`);
  return { ...generated, nodes: [...generated.nodes, ...names] };
}
