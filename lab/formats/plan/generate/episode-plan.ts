/** Turns an episode into the plan that its saved file would get. */
import { drawEpisode, type Opening } from '../../../scenario/generate/draw-episode.ts';
import type { EpisodeLimits } from '../../../scenario/generate/limits.ts';
import { Chooser, type ScenarioLimits } from './scenarios/chooser.ts';
import type { Plan } from '../plan.ts';
import { type State, statesFor } from './scenarios/states.ts';
import { type Times, generatePlan } from './generate-plan.ts';
import { builtIn } from './scenarios/source.ts';
import { coreScenarios, furtherScenarios } from './scenarios/catalogue.ts';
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

/** Returns the handwritten scenarios that the cluster can run. */
function openingsFor(limits: ScenarioLimits): Opening[] {
  const { nodes, abilities, timeoutMs } = limits;
  const chooser = new Chooser(limits);
  const states = Object.entries<State>(statesFor(nodes, abilities)).map(
    ([name, { replace, needs = [] }]) => ({
      ...builtIn(`states/${name}`, { needs }, replace),
      focus: 'a',
    }),
  );
  const whole = [...coreScenarios(nodes, abilities, timeoutMs).flat(), ...furtherScenarios(nodes, abilities)];
  return [...states, ...whole].filter((source) => nodes >= (source.nodesMin ?? 3) && chooser.canRun(source));
}
