import { Experiment } from './experiment.ts';
import { defaultSetup } from './setup.ts';
import { ScenarioDriver, type PlaygroundScenario, type ScenarioStep } from './scenario.ts';

export interface ScenarioRun {
  readonly experiment: Experiment;
  readonly steps: readonly ScenarioStep[];
}

/**
 * The number of seeds to try for a scenario. Some scenarios need a particular election result, such as a
 * split vote, which only some seeds produce. This many attempts are nearly always enough.
 */
export const seedsMax = 12;

/**
 * Runs a scenario to its end, and retries with the next seed until the run shows what the scenario is meant
 * to demonstrate. Returns the experiment and the narrated steps.
 * @throws Error if none of the seeds works
 */
export async function openScenario(scenario: PlaygroundScenario): Promise<ScenarioRun> {
  let why: unknown;
  const { seed: first } = { ...defaultSetup, ...scenario.setup };
  for (let seed = first; seed < first + seedsMax; seed += 1) {
    const experiment = new Experiment({ ...defaultSetup, ...scenario.setup, seed });
    const driver = new ScenarioDriver(experiment);
    try {
      await scenario.script(driver);
      if (scenario.isReproduced(experiment)) return { experiment, steps: driver.steps };
    } catch (error) {
      why = error;
    }
    experiment.end();
  }
  throw new Error(`no seed produces the situation of the scenario ${scenario.name}`, { cause: why });
}
