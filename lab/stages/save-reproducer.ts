/** Saves the reproducer of a failure, and builds the command that replays it. */
import { join } from 'node:path';
import { clusterFlag, unrecordedArguments, type NodeSpec } from '../cluster/node-spec.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { failedScenarioFile } from '../results/report/failed-scenario.ts';
import { nodeRecord, type NodeRecord } from '../results/run-store/node-record.ts';
import { savedTestFile, savedTestText } from '../results/run-store/saved-test.ts';
import { replayCommand } from '../support/lab-command.ts';
import { replaceFile } from '../support/replace-file.ts';
import { savedKindOf } from '../formats/plan/scenario/shrunk.ts';
import { expectedFlag, type StageContext } from './stage.ts';
import { signedRecord } from '../results/run-store/signed-record.ts';

type Context = Pick<StageContext, 'expected'>;

/** Returns the command for a reproducer that records the node, or lies in the folder of its run. */
export function replayOfFile(file: string, spec: NodeSpec, context: Context, ...flags: string[]): string {
  return [replayCommand(file), ...flags, ...unrecordedArguments(spec), ...expectedFlag(context)].join(' ');
}

/**
 * Returns the command that replays the file.
 * @param tests the flags of `verify` that select the failed test and its seed
 */
export async function saveTests(
  file: string,
  tests: string,
  node: Parameters<typeof nodeRecord>[0],
  context: Context & Pick<StageContext, 'out'>,
): Promise<string> {
  await replaceFile(file, savedTestText({ tests, node: signedRecord(nodeRecord(node), context.out) }));
  return replayOfFile(file, node.spec, context, ...clusterFlag(node.spec));
}

/** Returns the path of the file. A saved scenario that has failed again on real nodes stays the reproducer. */
export async function saveRunReproducer(directory: string, plan: Plan, node: NodeRecord): Promise<string> {
  const isSaved =
    node.simulated === undefined && plan.workload.name !== 'custom' && savedKindOf(plan) !== undefined;
  const scenario = isSaved ? plan.scenarios?.[0]?.text : undefined;
  const file = join(directory, scenario === undefined ? savedTestFile : failedScenarioFile);
  await replaceFile(file, scenario ?? savedTestText({ node, plan }));
  return file;
}
