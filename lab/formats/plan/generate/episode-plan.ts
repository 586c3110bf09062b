/** Turns an episode into the plan that its saved file would get. */
import { drawEpisode, type Opening } from '../../../scenario/generate/draw-episode.ts';
import type { EpisodeLimits } from '../../../scenario/generate/limits.ts';
import type { Plan } from '../plan.ts';
import { defaultTimes, type Times, planWithoutFaults } from './generate-plan.ts';
import { openingsFor } from './scenarios/catalogue.ts';
import { scenarioPlan } from '../scenario/scenario-file.ts';

export interface EpisodePlanLimits extends EpisodeLimits {
  readonly times?: Times | undefined;
  /** Whether some episodes begin with a scenario of the catalogue. Default true. */
  readonly openings?: boolean;
  /** Whether few operations may succeed, or none, as on an unfinished node. They then share two keys, so that they meet. */
  readonly hasFewOperations?: boolean;
}

export function episodePlan(limits: EpisodePlanLimits, seed: number): Plan {
  const [, timeoutMs] = (limits.times ?? defaultTimes).electionMs;
  const text = drawEpisode(limits, seed, (nodes) =>
    limits.openings === false ? [] : openingsFor({ ...limits, nodes, timeoutMs }),
  );
  return planOfEpisode(text, limits, seed);
}

/** Returns an episode that varies the opening, on a cluster with the size and the settings of `base`. */
export function neighbourPlan(limits: EpisodePlanLimits, opening: Opening, base: Plan, seed: number): Plan {
  const settings = {
    sizes: [base.voters.length],
    rate: base.workload.rate,
    compactEvery: base.snapshotEntries,
  };
  const text = drawEpisode({ ...limits, ...settings, largeValues: false, openingChance: 1 }, seed, () => [
    opening,
  ]);
  return planOfEpisode(text, limits, seed);
}

/** A single episode is not required to reach any particular state. */
export function planOfEpisode(
  text: string,
  limits: Pick<EpisodePlanLimits, 'times' | 'hasFewOperations'>,
  seed: number,
): Plan {
  const base = planWithoutFaults({ seed, nodes: 3, durationMs: 1, kinds: [], rate: 1, times: limits.times });
  const plan = scenarioPlan(text, `episode-${seed}.scenario`, base);
  if (limits.hasFewOperations !== true) return { ...plan, coverage: [{ name: 'operations-ok', atLeast: 1 }] };
  const { rate } = plan.workload;
  // With fewer than two clients for each node, those that would only read follow the leader and repeat lost requests.
  const concurrency = 2 * plan.nodes.length - (seed % 4 === 0 ? 0 : 1);
  return { ...plan, workload: { name: 'registers', rate, concurrency, keys: 2 }, coverage: [] };
}
