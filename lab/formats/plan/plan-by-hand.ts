import { drawPlan, type PlanOptions } from './draw-plan.ts';
import type { Plan } from './plan.ts';

interface HandPlanOptions extends Pick<PlanOptions, 'times'> {
  readonly seed: number;
  readonly nodes: number;
  /** How many more nodes can be added to the configuration. */
  readonly spares: number;
  /** Operations a second. */
  readonly rate: number;
}

/** The plan of a run whose length and faults somebody decides while it goes on. */
export function planByHand({ seed, nodes, spares, rate, times }: HandPlanOptions): Plan {
  const drawn = drawPlan({ seed, nodes, durationMs: 1, kinds: [], rate, times });
  const names = Array.from({ length: spares }, (_, i) => `n${nodes + i + 1}`);
  return { ...drawn, nodes: [...drawn.nodes, ...names] };
}
