/** The coverage that the runs of a search must have together. The names are those of a plan's requirements. */
import { lacksTerms, type Facts } from '../../check/facts/facts.ts';
import { injectedSteps } from '../../check/facts/steps.ts';
import { skipOfRequirement } from '../../check/properties/coverage-requirements.ts';
import { failovers, seenCounts } from '../../check/properties/coverage.ts';
import { kindsOfEpisodes } from '../../formats/plan/generate/core-plans.ts';
import { needsOfFault } from '../../formats/plan/needs-of-fault.ts';
import { faultKinds, faultTraits, type FaultKind, type Plan } from '../../formats/plan/plan.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { sumCounts } from '../../support/sum-counts.ts';
import type { ClusterPlans } from './cluster-plans.ts';

export type Coverage = Readonly<Record<string, number>>;

/** As in the default run. */
const [operationsMin, electionsMin] = [300, 3];

export function neededCoverage({ limits, voters }: Pick<ClusterPlans, 'limits' | 'voters'>): Coverage {
  const kinds = kindsOfEpisodes(limits, voters);
  const survivesFault = voters >= 3;
  const once = [
    ...kinds.map((kind) => `fault:${kind}`),
    ...(survivesFault && kinds.includes('membership') ? ['change:add', 'change:remove'] : []),
    ...(kinds.includes('fall-behind') ? ['snapshot-installs'] : []),
  ];
  return {
    'operations-ok': operationsMin,
    ...(survivesFault && { elections: electionsMin }),
    ...Object.fromEntries(once.map((need) => [need, 1])),
  };
}

/** Faults and changes count even if no request was open, because scenarios stop the clients on purpose. */
export function coverageOf(facts: Facts): Coverage {
  const seen = seenCounts(facts);
  const once = [
    ...injectedSteps(facts.steps).map(({ fault }) => `fault:${fault.kind}`),
    ...facts.committed.flatMap(({ kinds }) => kinds.map((kind) => `change:${kind}`)),
  ];
  return sumCounts([
    {
      'operations-ok': seen.get('operations-ok') ?? 0,
      'snapshot-installs': seen.get('snapshot-installs') ?? 0,
      elections: Math.max(seen.get('elections') ?? 0, hasFailedOver(facts) ? electionsMin : 0),
    },
    ...once.map((need) => ({ [need]: 1 })),
  ]);
}

/** Replaces the count of elections if the nodes report no terms. */
function hasFailedOver(facts: Facts): boolean {
  if (!lacksTerms(facts) || facts.finalVoters.length < 3) return false;
  const { needed, seen } = failovers(facts);
  return seen >= needed;
}

/** Returns the requirements that a plan may meet. */
export function aimsOf(plan: Plan): string[] {
  return plannedFaults(plan).flatMap((fault) => [
    ...needsOfFault(fault),
    ...(fault.kind === 'fall-behind' ? ['snapshot-installs'] : []),
  ]);
}

export function kindOfNeed(need: string): FaultKind | undefined {
  return faultKinds.find((kind) => need === `fault:${kind}`);
}

/** Returns why the node or the machine cannot meet a requirement that this run has aimed at. */
export function whyUnmeetable(facts: Facts, need: string): Skip | undefined {
  const kind = kindOfNeed(need);
  if (kind !== undefined) return faultTraits[kind].affects === 'disks' ? facts.skippedDiskFaults : undefined;
  return skipOfRequirement(facts, need);
}
