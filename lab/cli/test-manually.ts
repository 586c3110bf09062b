/** `raft-lab test --manual`: a cluster whose faults the user injects in a browser. */
import { planOptionsForAdapter } from '../adapters/load-adapter.ts';
import { randomSeed } from '../formats/plan/generate/generate-plan.ts';
import { manualPlan } from '../formats/plan/generate/manual-plan.ts';
import { allowsSpares, defaultSizeOf } from '../hosts/cluster-size.ts';
import { findNode } from '../prepare/find-node.ts';
import { ManualDriver } from '../run/manual-driver.ts';
import { selectWorkload } from '../run/workload/custom-workload.ts';
import { usage } from '../support/lab-error.ts';
import { executeRun } from './execute-run.ts';
import type { RunFlags } from './run-options.ts';

interface ManualOptions extends RunFlags {
  readonly nodes?: number;
  readonly workload?: string;
  readonly rate: number | undefined;
}

const manualDefaults = { nodes: 5, rate: 20 };
const manualLimits = { nodes: 9, rate: 1_000 };

export async function testManually(options: ManualOptions): Promise<number> {
  const { nodes, rate = manualDefaults.rate } = options;
  for (const name of ['nodes', 'rate'] as const)
    if ((options[name] ?? 0) > manualLimits[name])
      throw usage(`With --manual, --${name} takes at most ${manualLimits[name]}, not ${options[name]}.`);
  const spec = await findNode(options, { command: 'test --manual' });
  const plan = manualPlan({
    seed: randomSeed(),
    nodes: nodes ?? (await defaultSizeOf(spec, manualDefaults.nodes)),
    spares: (await allowsSpares(spec)) ? 1 : 0,
    rate,
    ...(await planOptionsForAdapter(options.adapter)),
  });
  if (options.workload !== undefined) plan.workload = selectWorkload(plan.workload, options.workload);
  const driver = new ManualDriver(plan);
  void driver.work(plan.workload);
  return executeRun(spec, { ...options, plan, driver });
}
