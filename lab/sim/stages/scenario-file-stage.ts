import { skippedStage, type StageResult } from '../../stages/result.ts';
import type { StageContext } from '../../stages/stage.ts';
import { runScenarioFile, type ScenarioFile } from './counterexample-stage.ts';
import { clockedSimulator, type SimTestbed, steppedTestbed } from './sim-testbed.ts';

/** Runs a scenario file with separate clocks, on the host that the testbed prefers. */
export async function scenarioFileStage(
  testbed: SimTestbed,
  context: StageContext,
  file: ScenarioFile,
): Promise<StageResult> {
  const real = steppedTestbed(testbed);
  if (real !== undefined)
    return (await import('./real-scenario-stage.ts')).realScenarioFileStage(real, context, file);
  const simulator = clockedSimulator(testbed);
  if ('reason' in simulator) return skippedStage(file.file, 'feature', simulator);
  return runScenarioFile(testbed, simulator, context, file);
}
