/** Adds file damage and kills during maintenance to a generated plan. Each is a scenario, so no other fault is active. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { whyIncompatible } from '../../../scenario/fits-cluster.ts';
import { largestMinority } from '../../../scenario/node-ids.ts';
import { usage } from '../../../support/lab-error.ts';
import { faultTraits, type FaultKind, type Plan } from '../plan.ts';
import { attemptsPerKind, type PlannedScenario } from '../scenario/planned-scenario.ts';
import { mustRunIn, withoutFaults } from './fixed-scenarios.ts';

/** Enough for a store to close its first files and compact its log, from which it could otherwise repair them. */
const ballastBytes = 14 * 2 ** 20;
/** The times of the damage, as fractions of the duration. They are late, because a damaged node may stay down. */
const damageTimes = [0.7, 0.85];
/** A kill and its restart take seconds, so they are rare if other faults need the time. */
const maintenanceEveryMs = { alone: 1_000, withOthers: 15_000 };

/** A scenario that is due once the rest of the plan has taken `atMs`. */
interface Due extends Pick<PlannedScenario, 'name' | 'text'> {
  readonly atMs: number;
}

/** @throws LabError `usage` if the plan cannot have file damage */
export function withStorageFaults(plan: Plan, kinds: readonly FaultKind[]): Plan {
  const everyMs = maintenanceEveryMs[kinds.length === 1 ? 'alone' : 'withOthers'];
  const byKind = new Map<FaultKind, Due[]>();
  if (kinds.includes('maintenance-kill')) byKind.set('maintenance-kill', maintenanceKills(plan, everyMs));
  if (kinds.includes('corrupt')) byKind.set('corrupt', damages(plan, kinds));
  if (byKind.size === 0) return plan;
  const due = [...byKind.values()].flat().toSorted((a, b) => a.atMs - b.atMs);
  return {
    ...plan,
    workload: { ...plan.workload, ...(byKind.has('corrupt') && { ballastBytes }) },
    scenarios: [...interleaved(plan, due), ...[...byKind.values()].flatMap(retriesOf)],
    coverage: [...plan.coverage, ...byKind.keys().map((kind) => ({ name: `fault:${kind}`, atLeast: 1 }))],
  };
}

/** Each kill hits a random voter. */
function maintenanceKills({ seed, voters, durationMs }: Plan, everyMs: number): Due[] {
  const random = seededRandom(forkSeed(seed, 'maintenance'));
  const count = Math.ceil(durationMs / everyMs);
  return Array.from({ length: count }, (_, at) => {
    const role = random.chance(1 / voters.length) ? 'leader' : 'follower';
    return {
      name: `maintenance/kill-${at + 1}`,
      text: `# the ${role} is killed during its maintenance\ntry let a = ${role}\ntry maintenance-kill a\ntry restart`,
      atMs: Math.floor(((at + 0.5) * durationMs) / count),
    };
  });
}

/** Each node of a largest minority gets one kind of damage. A flip or a truncation is repeated if the node survives. */
function damages({ seed, voters, durationMs }: Plan, kinds: readonly FaultKind[]): Due[] {
  const conflict = whyIncompatible(kinds);
  if (conflict !== undefined) throw usage(`The faults ${conflict} from --nemesis.`);
  const { nodesMin } = faultTraits.corrupt;
  if (voters.length < nodesMin)
    throw usage(
      `The fault corrupt needs at least ${nodesMin} nodes, but the run has ${voters.length}. Change --nodes, or remove it from --nemesis.`,
    );
  const random = seededRandom(forkSeed(seed, 'damage'));
  const targets = random.sample(voters, largestMinority(voters.length));
  const hows = random.sample(['flip', 'flip', 'truncate', 'wipe'] as const, targets.length);
  return targets.flatMap((node, at) => {
    const how = hows[at] ?? 'flip';
    const line = how === 'wipe' ? `wipe ${node}` : `corrupt ${node} by ${how}`;
    return damageTimes.slice(0, how === 'wipe' ? 1 : undefined).map((share, round) => ({
      name: `damage/${node}-${round + 1}`,
      text: `# the files of ${node} are damaged\ntry ${line}\ntry restart`,
      atMs: Math.floor(share * durationMs),
    }));
  });
}

/** Spreads the plan's scenarios over the times between the due ones. If it has none, the clients run without faults. */
function interleaved(plan: Plan, due: readonly Due[]): PlannedScenario[] {
  const { scenarios = [], durationMs } = plan;
  const marks = mustRunIn(plan);
  const positionOf = (atMs: number): number => Math.ceil((atMs * scenarios.length) / durationMs);
  const between = (fromMs: number, toMs: number): PlannedScenario[] => {
    if (scenarios.length === 0) return toMs > fromMs ? [withoutFaults(toMs - fromMs, fromMs)] : [];
    return scenarios
      .slice(positionOf(fromMs), positionOf(toMs))
      .map((each) => (each.fillsTime === true && toMs < durationMs ? { ...each, untilMs: toMs } : each));
  };
  return [
    ...due.flatMap(({ atMs, ...scenario }, at) => [
      ...between(due[at - 1]?.atMs ?? 0, atMs),
      { ...scenario, ...marks },
    ]),
    ...between(due.at(-1)?.atMs ?? 0, durationMs),
  ];
}

/** Gives a kind with few scenarios more attempts, which run only if none of its faults has occurred. */
function retriesOf(due: readonly Due[]): PlannedScenario[] {
  return due.slice(0, 1).flatMap(({ name, text }) =>
    Array.from({ length: attemptsPerKind - due.length }, (_, at) => ({
      name: `${name}-retry-${at + 1}`,
      text,
      fillsTime: true as const,
      untilMs: 0,
    })),
  );
}
