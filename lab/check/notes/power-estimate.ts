/** Warns if a run with the default plan tested less than that plan intends. */
import { features, type Feature } from '../../formats/plan/features.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { Facts } from '../facts/facts.ts';
import { responseTimesDuringFaults, starvation } from '../properties/starvation.ts';

/** The size of the default run, for which alone the estimate holds. */
const defaultVoters = 5;
/**
 * The throughput below which a run is weak: a third of the default request rate.
 * The limit is this low because even a correct cluster loses almost half of its throughput to the faults.
 */
const responsesPerSecondMin = 400 / 3;
/** The plan's faults need all features but these. */
const optionalFeatures: readonly Feature[] = ['trace', 'rpc'];

export function powerEstimate(facts: Facts): string | undefined {
  const { plan, features: listed } = facts;
  if (
    !isDefaultPlan(plan) ||
    !features.every((feature) => optionalFeatures.includes(feature) || listed.has(feature))
  )
    return undefined;
  const weakness = weaknessOf(facts);
  return weakness === undefined ? undefined : `This run was a weaker test than planned: ${weakness}.`;
}

function weaknessOf(facts: Facts): string | undefined {
  const { fromNs, toNs } = facts.phases.get('faults') ?? { fromNs: 0, toNs: 0 };
  const seconds = Math.max((toNs - fromNs) / 1e9, facts.plan.durationMs / 1_000);
  const rate = responseTimesDuringFaults(facts).length / seconds;
  const lastMs = facts.plan.schedule.at(-1)?.afterMs ?? facts.plan.durationMs - 1;
  if (toNs - fromNs < lastMs * 1e6) return 'it ended before its last fault';
  if (rate < responsesPerSecondMin)
    return `only ${Math.round(rate)} operations per second succeeded during the faults`;
  if (starvation(facts) !== undefined) return 'the cluster was unavailable for most of the faults';
  return facts.skippedDiskFaults && 'without disk faults it cannot detect, for example, a missing fsync';
}

function isDefaultPlan({ voters, scenarios }: Plan): boolean {
  return voters.length === defaultVoters && scenarios?.[0]?.name.endsWith('isolated-leader') === true;
}
