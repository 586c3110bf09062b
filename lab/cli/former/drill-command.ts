/** `drill`, the former name of `verify --rubric`. Without a node, it tests the reference node. */
import type { Command } from 'commander';
import type { NodeOptions } from '../../cluster/node-spec.ts';
import { findNode } from '../../prepare/find-node.ts';
import { openResultsFolder } from '../../hosts/project/own-folders.ts';
import { interruptSignal } from '../interrupt.ts';
import { logLine } from '../log-line.ts';
import { clusterOption } from '../option-values.ts';
import { addFolderArgument, addNodeOptions, addOutOption } from '../run-options.ts';
import { verifyRubric, type RubricOptions } from '../verify-rubric.ts';

type DrillOptions = NodeOptions & RubricOptions;

export function defineDrill(command: Command, finish: (exitCode: number) => void): void {
  addOutOption(addNodeOptions(addFolderArgument(command), 'drill'))
    .addOption(clusterOption())
    .option('--part <name>', 'run only this part, such as election')
    .option('--from-start', 'start over instead of resuming where the last drill stopped', false)
    .option(
      '--rubric <file>',
      'the rubric to drill (default: the built-in one, or the course rubric with --course)',
    )
    .option('--json', 'print the results as JSON on standard output', false)
    .action(async (folder: string | undefined, options: DrillOptions) =>
      finish(await drill({ ...options, folder })),
    );
}

async function drill(options: DrillOptions): Promise<number> {
  const spec = await findNode(options, { command: 'verify' });
  using interrupt = interruptSignal();
  const context = { out: await openResultsFolder(options.out), logLine, signal: interrupt.signal };
  return await verifyRubric(spec, context, { rubric: 'default', ...options, prefersContainers: true });
}
