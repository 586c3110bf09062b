/** Turns an episode into the plan that its saved file would get. */
import { drawEpisode } from '../../../scenario/generate/draw-episode.ts';
import type { EpisodeLimits } from '../../../scenario/generate/limits.ts';
import type { Plan } from '../plan.ts';
import { type Times, generatePlan } from './generate-plan.ts';
import { openingsFor } from './scenarios/catalogue.ts';
import { scenarioPlan } from '../scenario/scenario-file.ts';

export interface EpisodePlanLimits extends EpisodeLimits {
  readonly times?: Times | undefined;
}

/** A single episode is not required to reach any particular state. */
export function episodePlan(limits: EpisodePlanLimits, seed: number): Plan {
  const base = generatePlan({ seed, nodes: 3, durationMs: 1, kinds: [], rate: 1, times: limits.times });
  const text = drawEpisode(limits, seed, (nodes) =>
    openingsFor({ ...limits, nodes, timeoutMs: base.electionMs[1] }),
  );
  return {
    ...scenarioPlan(text, `episode-${seed}.scenario`, base),
    coverage: [{ name: 'operations-ok', atLeast: 1 }],
  };
}
