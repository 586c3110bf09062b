/** Turns an episode into the plan that its saved file would get. */
import { drawEpisode } from '../../../scenario/generate/draw-episode.ts';
import type { EpisodeLimits } from '../../../scenario/generate/limits.ts';
import type { Plan } from '../plan.ts';
import { type Times, planWithoutFaults } from './generate-plan.ts';
import { openingsFor } from './scenarios/catalogue.ts';
import { scenarioPlan } from '../scenario/scenario-file.ts';

export interface EpisodePlanLimits extends EpisodeLimits {
  readonly times?: Times | undefined;
}

/** A single episode is not required to reach any particular state. */
export function episodePlan(limits: EpisodePlanLimits, seed: number): Plan {
  const base = planWithoutFaults({ seed, nodes: 3, durationMs: 1, kinds: [], rate: 1, times: limits.times });
  const text = drawEpisode(limits, seed, (nodes) =>
    limits.isSimulated === true ? [] : openingsFor({ ...limits, nodes, timeoutMs: base.electionMs[1] }),
  );
  const plan = scenarioPlan(text, `episode-${seed}.scenario`, base);
  if (limits.isSimulated !== true) return { ...plan, coverage: [{ name: 'operations-ok', atLeast: 1 }] };
  // A student's node may serve no request yet. The few operations that there are should meet on the same keys.
  const { rate } = plan.workload;
  // With fewer than two clients for each node, those that would only read follow the leader and repeat lost requests.
  const concurrency = 2 * plan.nodes.length - (seed % 4 === 0 ? 0 : 1);
  return { ...plan, workload: { name: 'registers', rate, concurrency, keys: 2 }, coverage: [] };
}
