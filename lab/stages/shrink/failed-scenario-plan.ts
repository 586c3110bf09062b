import { randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { episodeOf } from '../../formats/plan/scenario/plan-scenarios.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { failedScenarioFile } from '../../results/report/failed-scenario.ts';

/**
 * Returns the plan of the `failed.scenario` in a run's folder, for the shrinker and for `replay` alike. The run supplies
 * what no line can say: the nodes' timeouts, the kind of workload, and the properties that count.
 */
export function planOfFailedScenario(
  text: string,
  { omittedScenarios: _, ...run }: Plan,
  seed = randomSeed(),
): Plan {
  const plan = scenarioPlan(text, failedScenarioFile, { ...run, seed });
  const { rate } = plan.workload;
  // Other clients would change the course of a simulated episode.
  const { concurrency } = (episodeOf(run) === undefined ? plan : run).workload;
  return { ...plan, workload: { ...run.workload, rate, concurrency } };
}
