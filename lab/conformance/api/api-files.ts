/** Writes the logs and the reproducer of the stage `api`. */
import { join } from 'node:path';
import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import type { NodeOutput } from '../../results/report/node-output.ts';
import { writeLogs } from '../../results/run-store/node-logs.ts';
import { savedTestFile } from '../../results/run-store/saved-test.ts';
import { saveTests } from '../../stages/save-reproducer.ts';
import type { StageContext } from '../../stages/stage.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';

export function apiLogFolder({ out }: StageContext): string {
  return join(out, 'api', 'nodes');
}

export async function saveApiLogs(context: StageContext, logs: NodeLogs): Promise<NodeOutput> {
  const path = apiLogFolder(context);
  await writeLogs(path, logs);
  return { logs, path };
}

/** Resolves with the command that replays it. */
export function saveApiReproducer(node: TestedNode, context: StageContext, tests: string): Promise<string> {
  return saveTests(join(context.out, 'api', savedTestFile), tests, node, context);
}
