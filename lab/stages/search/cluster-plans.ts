/** Fits the generated plans of the search to a real node. */
import { planOptionsForAdapter } from '../../adapters/load-adapter.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { SkippedCheck } from '../../check/property.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import type { PlanLimits } from '../../formats/plan/generate/plan-shape.ts';
import { generateTriggeredPlan } from '../../formats/plan/generate/triggered-plan.ts';
import { faultKinds, faultTraits, type Plan } from '../../formats/plan/plan.ts';
import { fixedSizeOf } from '../../hosts/cluster-size.ts';
import { defaultRun, planRequest } from '../random-runs.ts';

const adapterRemedy =
  'Add it to the adapter. Snapshots also need snapshotIndex in its status (docs/reference/adapter.md).';

interface ClusterPlans {
  readonly limits: PlanLimits;
  /** The kinds of faults that the plans leave out. */
  readonly skippedFaults: readonly SkippedCheck[];
}

/** Returns a plan without faults, whose run shows what the node and the machine support. */
export async function probePlan(spec: NodeSpec, seed: number): Promise<Plan> {
  const { times } = await planOptionsForAdapter(spec.adapter);
  const plan = generateTriggeredPlan({ seed, times, features: [], nodes: (await fixedSizeOf(spec)) ?? 3 });
  // A triggered fault turns message capture on.
  const fault = { kind: 'burst', target: 'leader', of: 'write', count: 1 } as const;
  return { ...plan, schedule: [{ id: 'probe', afterMs: 0, on: { withinMs: 0 }, fault, forMs: 1 }] };
}

/** @param probe the run of `probePlan` */
export async function clusterPlans(
  spec: NodeSpec,
  probe: Pick<Facts, 'features' | 'captureSkipped'>,
): Promise<ClusterPlans> {
  const { options, leftOut } = await planRequest(spec, { ...defaultRun, seed: 0 });
  const skips = new Map<string, Omit<SkippedCheck, 'name'>>();
  for (const [kind, { feature }] of Object.entries(faultTraits))
    if (feature !== null && !probe.features.has(feature))
      skips.set(kind, {
        reason: `the node does not list the feature ${feature}`,
        remedy:
          spec.adapter === undefined
            ? 'The feature is optional (docs/reference/contract.md).'
            : adapterRemedy,
      });
  if (probe.captureSkipped !== undefined) skips.set('message', probe.captureSkipped);
  for (const { kinds, ...skip } of leftOut) for (const kind of kinds) skips.set(kind, skip);
  if (options.storeRounds?.kinds.includes('membership') === true)
    skips.set('membership', {
      reason: 'the search reverts its membership changes, which this store may not allow',
      remedy: 'There is nothing to fix: the cluster run changes the membership.',
    });
  const limits = {
    times: options.times,
    // A short run is quicker to shrink and to replay.
    rounds: 2,
    nodes: await fixedSizeOf(spec),
    kinds: faultKinds.filter((kind) => !skips.has(kind)),
    features: [...probe.features],
  };
  return {
    limits,
    skippedFaults: [...skips].map(([name, skip]) => ({ name, ...skip })),
  };
}
