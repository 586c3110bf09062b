/** `raft-lab test --manual`, and its hidden alias `play`. */
import type { Command } from 'commander';
import { ManualDriver } from '../run/manual-driver.ts';
import { selectWorkload } from '../run/workload/custom-workload.ts';
import { manualPlan } from '../formats/plan/generate/manual-plan.ts';
import { randomSeed } from '../formats/plan/generate/generate-plan.ts';
import { planOptionsForAdapter } from '../adapters/load-adapter.ts';
import { allowsSpares, defaultSizeOf } from '../hosts/cluster-size.ts';
import { findNode } from '../prepare/find-node.ts';
import { usage } from '../support/lab-error.ts';
import { executeRun } from './execute-run.ts';
import { clusterOption, numberOption, rateOption } from './option-values.ts';
import { addFolderArgument, addRunOptions, type RunOptions } from './run-options.ts';

interface PlayOptions extends RunOptions {
  readonly nodes?: number;
  readonly workload?: string;
  readonly rate: number | undefined;
}

const nodesDefault = 5;
const rateDefault = 20;
const limits = { nodes: 9, rate: 1_000 };

export function definePlay(command: Command, finish: (exitCode: number) => void): void {
  addFolderArgument(command)
    .addOption(clusterOption())
    .addOption(
      numberOption(
        '--nodes <count>',
        `number of nodes; one more can be added later (default: ${nodesDefault})`,
        [1, limits.nodes],
      ),
    )
    .addOption(rateOption(limits.rate, rateDefault));
  addRunOptions(command).action(async (folder: string | undefined, options: PlayOptions) =>
    finish(await testManually({ ...options, folder })),
  );
}

export async function testManually(options: PlayOptions): Promise<number> {
  const { nodes, rate = rateDefault } = options;
  for (const name of ['nodes', 'rate'] as const)
    if ((options[name] ?? 0) > limits[name])
      throw usage(`With --manual, --${name} takes at most ${limits[name]}, not ${options[name]}.`);
  const spec = await findNode(options, { command: 'test --manual' });
  const plan = manualPlan({
    seed: randomSeed(),
    nodes: nodes ?? (await defaultSizeOf(spec, nodesDefault)),
    spares: (await allowsSpares(spec)) ? 1 : 0,
    rate,
    ...(await planOptionsForAdapter(options.adapter)),
  });
  if (options.workload !== undefined) plan.workload = selectWorkload(plan.workload, options.workload);
  const driver = new ManualDriver(plan);
  void driver.work(plan.workload);
  return executeRun(spec, { ...options, plan, driver });
}
