/** Makes the plan that the stage `cluster` runs: from a seed, from a file, or for a user who injects the faults. */
import { planOptionsForAdapter } from '../../adapters/load-adapter.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { generatePlan, randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import { manualPlan } from '../../formats/plan/generate/manual-plan.ts';
import { requestedPlan } from '../../formats/plan/generate/requested-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { readPlanFile } from '../../formats/plan/read-plan-file.ts';
import { allowsSpares, defaultSizeOf } from '../../hosts/cluster-size.ts';
import { ManualDriver } from '../../run/manual-driver.ts';
import { selectWorkload } from '../../run/workload/custom-workload.ts';
import type { ClusterRun } from './cluster-stage.ts';
import { defaultRun, planRequest, type WantedPlan } from './plan-request.ts';

export interface WantedRun extends WantedPlan {
  /** The name of a workload, or the path of the user's own. */
  readonly workload?: string | undefined;
}

/** A user must be able to follow the requests on the page. */
const manualRate = 20;

/** Without any wishes, this is the default run of `make jepsen`. */
export async function generatedRun(spec: NodeSpec, { workload, ...wanted }: WantedRun): Promise<ClusterRun> {
  const { options, leftOut } = await planRequest(spec, wanted);
  const hasNemesisOption = wanted.kinds !== undefined;
  const { plan, notes } = requestedPlan(options, {
    hasNemesisOption,
    hasTimeOption: wanted.durationMs !== undefined,
  });
  const diskFaultsOptional = !hasNemesisOption;
  return { plan: withWorkload(plan, workload), notes, leftOut, diskFaultsOptional };
}

/** Returns the plan that supplies whatever a file leaves out. */
export async function basePlan(spec: NodeSpec, { workload: _, ...wanted }: WantedRun = {}): Promise<Plan> {
  return generatePlan((await planRequest(spec, wanted)).options);
}

/** @param file a scenario or a plan */
export async function runOfFile(file: string, base: Plan, workload?: string): Promise<ClusterRun> {
  return { plan: withWorkload(await readPlanFile(file, base), workload) };
}

export async function manualRun(spec: NodeSpec, { nodes, rate, workload }: WantedRun): Promise<ClusterRun> {
  const generated = manualPlan({
    seed: randomSeed(),
    nodes: nodes ?? (await defaultSizeOf(spec, defaultRun.nodes)),
    spares: (await allowsSpares(spec)) ? 1 : 0,
    rate: rate ?? manualRate,
    ...(await planOptionsForAdapter(spec.adapter)),
  });
  const plan = withWorkload(generated, workload);
  const driver = new ManualDriver(plan);
  void driver.work(plan.workload);
  return { plan, driver };
}

function withWorkload(plan: Plan, workload: string | undefined): Plan {
  return workload === undefined ? plan : { ...plan, workload: selectWorkload(plan.workload, workload) };
}
