/** Adds the faults that must run alone, and so cannot be lines of an episode, between the scenarios of a plan. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { usage } from '../../../support/lab-error.ts';
import { whyIncompatible } from '../../../scenario/fits-cluster.ts';
import { faultTraits, type FaultKind, type Plan, type Step } from '../plan.ts';

/** Enough for a store to close its first files and compact its log, from which it could otherwise repair them. */
const ballastBytes = 14 * 2 ** 20;
/** The times of the damage, as fractions of the duration. They are late, because a damaged node may stay down. */
const damageTimes = [0.7, 0.85];
/** Such a kill pauses the schedule, so it is rare if other faults need the time. */
const maintenanceEveryMs = { alone: 1_000, withOthers: 15_000 };
/** A shorter plan has no quiet phase. */
const quietFromMs = 15_000;
/** A node's own election timeout may be longer than the plan's, and is often up to a second. */
const stableMsMin = 1_500;

/** @throws LabError `usage` if the plan cannot have file damage */
export function withFixedSteps(plan: Plan, kinds: readonly FaultKind[]): Plan {
  const hasDamage = kinds.includes('corrupt');
  const everyMs = maintenanceEveryMs[kinds.length === 1 ? 'alone' : 'withOthers'];
  const added = [
    ...(kinds.includes('maintenance-kill') ? maintenanceSteps(plan, everyMs) : []),
    ...(hasDamage ? damageSteps(plan, kinds) : []),
  ].map((step) => ({ ...step, afterMs: Math.floor(step.afterMs) }));
  const quiet = plan.durationMs < quietFromMs ? [] : [finalQuiet(plan)];
  const needs = new Set(added.map(({ fault }) => `fault:${fault.kind}`));
  return spreadScenarios({
    ...plan,
    workload: { ...plan.workload, ...(hasDamage && { ballastBytes }) },
    schedule: [...added, ...quiet].toSorted((a, b) => a.afterMs - b.afterMs),
    coverage: [...plan.coverage, ...[...needs].map((name) => ({ name, atLeast: 1 }))],
  });
}

function maintenanceSteps({ durationMs }: Plan, everyMs: number): Step[] {
  const count = Math.ceil(durationMs / everyMs);
  return Array.from({ length: count }, (_, at) => ({
    id: `m${at + 1}`,
    afterMs: ((at + 0.5) * durationMs) / count,
    forMs: 1,
    fault: { kind: 'maintenance-kill', target: 'voters:1' },
  }));
}

/** Each node of a largest minority gets one kind of damage. A flip or a truncation is repeated if the node survives. */
function damageSteps({ seed, voters, durationMs }: Plan, kinds: readonly FaultKind[]): Step[] {
  const conflict = whyIncompatible(kinds);
  if (conflict !== undefined) throw usage(`The faults ${conflict} from --nemesis.`);
  const { nodesMin } = faultTraits.corrupt;
  if (voters.length < nodesMin)
    throw usage(
      `The fault corrupt needs at least ${nodesMin} nodes, but the run has ${voters.length}. Change --nodes, or remove it from --nemesis.`,
    );
  const random = seededRandom(forkSeed(seed, 'damage'));
  const targets = random.sample(voters, (voters.length - 1) >> 1);
  const hows = random.sample(['flip', 'flip', 'truncate', 'wipe'] as const, targets.length);
  return targets.flatMap((node, at) => {
    const how = hows[at] ?? 'flip';
    return damageTimes.slice(0, how === 'wipe' ? 1 : undefined).map((share, round): Step => ({
      id: `d${round + 1}-${node}`,
      afterMs: share * durationMs,
      forMs: 1,
      fault: { kind: 'corrupt', target: round === 0 ? node : `like:d1-${node}`, how },
    }));
  });
}

function finalQuiet({ durationMs, electionMs }: Plan): Step {
  const stableMs = Math.max(stableMsMin, 2 * electionMs[1]);
  return {
    id: 'q1',
    afterMs: durationMs - 1,
    forMs: 1,
    fault: { kind: 'quiet', target: 'majority', stableMs },
  };
}

/** Puts the scenarios between the steps, as if each took an equal share of the plan's duration. */
function spreadScenarios(plan: Plan): Plan {
  const { schedule, durationMs, scenarios } = plan;
  if (scenarios === undefined) return plan;
  const placed = scenarios.map((scenario, at) => {
    const next = schedule.find(({ afterMs }) => afterMs > (at * durationMs) / scenarios.length);
    return { ...scenario, ...(next && { before: next.id }) };
  });
  return { ...plan, scenarios: placed };
}
