/** Shrinks a failed run in virtual time. */
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import type { SimulatedRun, RunMode, Simulator } from '../../sim/simulator/simulator.ts';
import type { StageContext } from '../stage.ts';
import { describeWait, shrinkScenario } from './shrink-scenario.ts';
import type { ScenarioRunner } from './trials.ts';

/** About this much work goes into shrinking a plan, and at most as much into its scenario. */
const shrinkWorkMax = 5e9;

export function shrinkRunsMax(simulator: Simulator, { work = 0 }: Pick<SimulatedRun, 'work'>): number {
  return Math.min(simulator.shrinkRunsMax, Math.floor(shrinkWorkMax / work));
}

/** @param ms the user's time limit, which replaces the budget of runs */
export function shrinkInSimulator(
  simulator: Simulator,
  { signal: stop, expected, onProgress }: StageContext,
  { mode, ...failed }: Pick<SimulatedRun, 'judgement' | 'work'> & { readonly mode: RunMode },
  ms?: number,
): Promise<ShrunkScenario> {
  onProgress?.(`Seed ${failed.judgement.facts.plan.seed} failed. ${describeWait(ms)}`);
  const runner: ScenarioRunner = {
    isExact: true,
    lanes: 1,
    runsMax: ms === undefined ? shrinkRunsMax(simulator, failed) : Infinity,
    async run(plan, signal) {
      const { judgement, limit } = await simulator.run({ plan, mode, expected, signal });
      return limit === undefined ? judgement : undefined;
    },
  };
  return shrinkScenario(failed.judgement, runner, { signal: stop, ms });
}
