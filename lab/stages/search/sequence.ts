/** Puts several episodes on one cluster, if a new cluster for each would cost too much. */
import { coreSettings } from '../../formats/plan/generate/core-plans.ts';
import { planOfEpisode } from '../../formats/plan/generate/episode-plan.ts';
import { nodesMax, numberedNodes, type Plan } from '../../formats/plan/plan.ts';
import type { PlannedScenario } from '../../formats/plan/scenario/planned-scenario.ts';
import { clientsFor } from '../../formats/plan/scenario/scenario-file.ts';
import { withSettings } from '../../scenario/settings.ts';
import type { ClusterPlans } from './cluster-plans.ts';

/** A longer sequence would take too long to replay, and lose too much if its run is inconclusive. */
export const sequenceMax = 12;
/** If a removed node cannot join again, each replacement uses up a spare. */
const spareCounts = { rejoining: 2, once: 5 };

/** Returns the plan of a cluster that has no episode yet. It has the size and the settings of `first`. */
export function sequencePlan({ limits, voters }: ClusterPlans, seed: number, first?: Plan): Plan {
  const plan =
    first ?? planOfEpisode(withSettings('converge', { ...coreSettings, nodes: voters }), limits, seed);
  const { spares, rejoin } = limits.abilities;
  const wanted =
    spares && limits.kinds.includes('membership') ? spareCounts[rejoin ? 'rejoining' : 'once'] : 0;
  const size = Math.max(plan.nodes.length, Math.min(nodesMax, plan.voters.length + wanted));
  const concurrency = clientsFor(size, plan.voters.length, plan.workload.rate);
  return { ...plan, nodes: numberedNodes(size), workload: { ...plan.workload, concurrency }, scenarios: [] };
}

/** Returns the scenario of `episode` as the next of a cluster's plan. */
export function nextInSequence(cluster: Plan, { scenarios: [own] = [] }: Plan): PlannedScenario | undefined {
  if (own === undefined) return undefined;
  const { scenarios = [], voters, workload, snapshotEntries: compactEvery, seed } = cluster;
  const text = withSettings(own.text, { nodes: voters.length, rate: workload.rate, compactEvery, seed });
  if (scenarios.length === 0) return { ...own, text };
  const position = scenarios.length + 1;
  return {
    ...own,
    name: scenarios.some(({ name }) => name === own.name) ? `${own.name}-${position}` : own.name,
    // With the keys of an earlier episode, a write would hide that the earlier value was lost.
    text: text.replaceAll(/^(?:try )?(?:write|read) /gm, `$&e${position}`),
    idPrefix: `r${position}.`,
  };
}
