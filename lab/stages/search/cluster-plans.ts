/** Fits the episodes of the search to a real node. */
import { adapterFor } from '../../adapters/load-adapter.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { SkippedCheck } from '../../check/property.ts';
import { guaranteesOfSpec, type NodeSpec } from '../../cluster/node-spec.ts';
import { features } from '../../formats/plan/features.ts';
import { aimedEpisodes } from '../../formats/plan/generate/aimed-plans.ts';
import type { CoreScenario } from '../../formats/plan/generate/core-plans.ts';
import { neighbourPlan, type EpisodePlanLimits } from '../../formats/plan/generate/episode-plan.ts';
import { defaultTimes } from '../../formats/plan/generate/generate-plan.ts';
import { searchPlan, type PlanLimits, type PlanShape } from '../../formats/plan/generate/plan-shape.ts';
import { allAbilities } from '../../formats/plan/generate/scenarios/source.ts';
import { faultKinds, faultTraits, storageKinds, type Plan } from '../../formats/plan/plan.ts';
import { clusterKindOf } from '../../hosts/choose-cluster.ts';
import { fixedSizeOf } from '../../hosts/cluster-size.ts';
import { startsInOrder } from '../../hosts/supervisor/ordered-start.ts';
import { defaultRun, planRequest } from '../cluster/plan-request.ts';
import type { RareEpisode } from './rare-states.ts';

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
  /** What the node and the machine allow. */
  readonly limits: EpisodePlanLimits;
  /** The voters of most clusters. */
  readonly voters: number;
  /** The episodes that precede the handwritten scenarios in the core. */
  readonly aimed: readonly CoreScenario[];
  /** @param voters set for an episode that follows others on a cluster of this size */
  readonly planOf: (seed: number, voters?: number) => Plan;
  /** Returns an episode that varies an earlier one, with that one's size and settings. */
  readonly neighbourOf: (episode: RareEpisode, seed: number) => Plan;
  /** The kinds of faults that the plans leave out. */
  readonly skippedFaults: readonly SkippedCheck[];
}

/** Three voters cost least of the sizes that survive a fault. */
const usualVoters = 3;

/**
 * The longest lasting latency of an episode. A round trip stays below a quarter of the shortest election timeout, and
 * a request with several of them below the timeout of an impatient client.
 */
const latencyMax = { timeoutShare: 0.12, ms: 60 };

/** @param probe what a cluster has shown. Without it, the node is taken to have every feature. */
export async function clusterPlans(
  spec: NodeSpec,
  probe: Pick<Facts, 'features' | 'captureSkipped'> & Partial<Pick<Facts, 'guarantees'>> = {
    features: new Set(features),
  },
  shape: PlanShape = {},
): Promise<ClusterPlans> {
  const { options, leftOut } = await planRequest(spec, { seed: 0, nodes: defaultRun.nodes });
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
  const sizes = await sizesOf(spec, shape);
  const [shortestMs] = (times ?? defaultTimes).electionMs;
  const limits = {
    times,
    // The episodes of a rubric and of the tutorial have no lasting latency.
    ...(shape.excusesPauses !== true && {
      latencyMsMax: Math.min(latencyMax.ms, Math.ceil(latencyMax.timeoutShare * shortestMs)),
    }),
    abilities: { ...abilities, capture: abilities.capture && !skips.has('message') },
    changesJointly: probe.features.has('joint'),
    sizes,
    kinds: faultKinds.filter(
      (kind) => !skips.has(kind) && (!storageKinds.includes(kind) || options.kinds.includes(kind)),
    ),
  };
  // Large values would stay in the registers, and slow down every later snapshot.
  const inSequence = (size: number): PlanLimits => ({
    ...limits,
    sizes: [size],
    largeValues: false,
    rounds: 2,
  });
  const voters = (await fixedSizeOf(spec)) ?? usualVoters;
  return {
    limits,
    voters,
    aimed: aimedEpisodes(limits, voters, probe.guarantees?.survivesPartialPartitions === true),
    planOf: (seed, size) => searchPlan(size === undefined ? limits : inSequence(size), seed, shape),
    neighbourOf: (episode, seed) => neighbourPlan(limits, episode, episode.plan, seed),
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
