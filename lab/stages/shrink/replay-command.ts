import { join } from 'node:path';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { failedScenarioFile } from '../../results/report/failed-scenario.ts';
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import { replayOfFile } from '../save-reproducer.ts';
import type { StageContext } from '../stage.ts';

/** Adds the command that runs the scenario, once it is saved in the folder of its run. */
export function withReplayCommand(
  shrunk: ShrunkScenario,
  directory: string,
  spec: NodeSpec,
  context: Pick<StageContext, 'expected'>,
): ShrunkScenario {
  if ('reason' in shrunk) return shrunk;
  return { ...shrunk, replay: replayOfFile(join(directory, failedScenarioFile), spec, context) };
}
