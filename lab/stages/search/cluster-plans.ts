/** Fits the episodes of the search to a real node. */
import { adapterFor, planOptionsForAdapter } from '../../adapters/load-adapter.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { SkippedCheck } from '../../check/property.ts';
import { guaranteesOfSpec, type NodeSpec } from '../../cluster/node-spec.ts';
import { planWithoutFaults } from '../../formats/plan/generate/generate-plan.ts';
import { searchPlan, type PlanShape } from '../../formats/plan/generate/plan-shape.ts';
import { allAbilities } from '../../formats/plan/generate/scenarios/source.ts';
import { faultKinds, faultTraits, storageKinds, type Plan } from '../../formats/plan/plan.ts';
import { clusterKindOf } from '../../hosts/choose-cluster.ts';
import { allowsSpares, fixedSizeOf } from '../../hosts/cluster-size.ts';
import { startsInOrder } from '../../hosts/supervisor/ordered-start.ts';
import { numberedNodes } from '../../scenario/node-ids.ts';
import { defaultRun, planRequest } from '../random-runs.ts';

const adapterRemedy =
  'Add it to the adapter. Snapshots also need snapshotIndex in its status (docs/reference/adapter.md).';

const unreadable = {
  reason: 'the adapter names no peer protocol that the lab can read',
  remedy: 'That is optional (docs/reference/adapter.md).',
};
const inContainers = {
  reason: 'Toxiproxy cannot hold a single connection',
  remedy: 'Run the nodes as processes.',
};

export interface ClusterPlans {
  readonly planOf: (seed: number) => Plan;
  /** The kinds of faults that the plans leave out. */
  readonly skippedFaults: readonly SkippedCheck[];
}

/** Returns a plan without faults, whose run shows what the node and the machine support. */
export async function probePlan(spec: NodeSpec, seed: number): Promise<Plan> {
  const { times } = await planOptionsForAdapter(spec.adapter);
  const nodes = (await fixedSizeOf(spec)) ?? 3;
  const plan = planWithoutFaults({
    seed,
    nodes,
    durationMs: 1_000,
    kinds: [],
    rate: 20,
    ...(times && { times }),
  });
  // The check of an adapter adds the spare.
  return { ...plan, nodes: numberedNodes(nodes + Number(await allowsSpares(spec))), coverage: [] };
}

/** @param probe the run of `probePlan` */
export async function clusterPlans(
  spec: NodeSpec,
  probe: Pick<Facts, 'features' | 'captureSkipped'>,
  shape: PlanShape = {},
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
  const { keepsSizeLimits, usesLabProtocols } = guaranteesOfSpec(spec);
  // A store compacts its log even if the lab cannot see that.
  if (!keepsSizeLimits) skips.delete('fall-behind');
  if (!usesLabProtocols && skips.has('message')) skips.set('message', unreadable);
  if (clusterKindOf(spec) === 'docker') skips.set('held-connection', inContainers);
  if (probe.captureSkipped !== undefined) skips.set('message', probe.captureSkipped);
  for (const { kinds, ...skip } of leftOut) for (const kind of kinds) skips.set(kind, skip);
  const { times, abilities = allAbilities } = options;
  const limits = {
    times,
    abilities: { ...abilities, capture: abilities.capture && !skips.has('message') },
    changesJointly: probe.features.has('joint'),
    sizes: await sizesOf(spec, shape),
  };
  const possible = faultKinds.filter(
    (kind) => !skips.has(kind) && (!storageKinds.includes(kind) || options.kinds.includes(kind)),
  );
  return {
    planOf: (seed) => searchPlan({ ...limits, kinds: possible }, seed, shape),
    skippedFaults: [...skips].map(([name, skip]) => ({ name, ...skip })),
  };
}

/** Returns undefined if an episode may have any size. */
async function sizesOf(spec: NodeSpec, { nodes }: PlanShape): Promise<number[] | undefined> {
  const fixed = (await fixedSizeOf(spec)) ?? nodes;
  if (fixed !== undefined) return [fixed];
  // Only an election without the first node shows that those who have joined it vote, and a single one cannot win that.
  return spec.adapter !== undefined && startsInOrder(await adapterFor(spec.adapter))
    ? [1, 3, 3, 3, 4, 5, 5]
    : undefined;
}
