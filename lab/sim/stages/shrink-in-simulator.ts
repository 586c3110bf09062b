/** Shrinks a failed run in virtual time. */
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import type { SimulatedRun, RunMode, Simulator } from '../simulator/simulator.ts';
import type { StageContext } from '../../stages/stage.ts';
import { ShrinkBudget } from './shrink-budget.ts';
import { describeWait, shrinkScenario } from '../../stages/shrink/shrink-scenario.ts';
import type { ScenarioRunner } from '../../stages/shrink/trials.ts';

/** @param limit the user's time limit in milliseconds, or else the budget */
export function shrinkInSimulator(
  simulator: Simulator,
  { signal: stop, expected, onProgress }: StageContext,
  { mode, ...failed }: Pick<SimulatedRun, 'judgement'> & { readonly mode: RunMode },
  limit: number | ShrinkBudget = new ShrinkBudget(simulator),
): Promise<ShrunkScenario> {
  const [ms, budget] = typeof limit === 'number' ? [limit] : [undefined, limit];
  onProgress?.(`Seed ${failed.judgement.facts.plan.seed} failed. ${describeWait(ms)}`);
  const runner: ScenarioRunner = {
    isExact: true,
    lanes: 1,
    runsMax: ms === undefined ? simulator.shrinkRunsMax : Infinity,
    isSpent: budget?.isSpent,
    async run(plan, signal) {
      const run = await (budget ?? simulator).run({ plan, mode, expected, signal });
      return run.limit === undefined ? run.judgement : undefined;
    },
  };
  return shrinkScenario(failed.judgement, runner, { signal: stop, ms });
}
