import { seededRandom } from '@raft-lab/workloads';
import {
  faultTraits,
  numberedNodes,
  votersMax,
  type FaultKind,
  type Plan,
  type WorkloadName,
} from '../plan.ts';
import type { ScenarioLimits } from './scenarios/chooser.ts';
import { allAbilities, type Abilities } from './scenarios/source.ts';
import { durationMsMin, withDefaultScenarios } from './scenarios/with-default-scenarios.ts';
import { withEpisodes } from './scenarios/with-episodes.ts';
import { seedMax } from '../../../support/seed-max.ts';

/** The options of a generated plan. Everything else is derived from the seed. */
export interface PlanOptions {
  readonly seed: number;
  /** The initial number of voters. Plans with membership changes also have one spare node. */
  readonly nodes: number;
  readonly durationMs: number;
  readonly kinds: readonly FaultKind[];
  readonly rate: number;
  readonly concurrency?: number;
  readonly keys?: number;
  /** Default: `registers`. */
  readonly workload?: WorkloadName;
  /** The unusual data of the workload. If set, some writes also carry no idempotency key. */
  readonly data?: Plan['workload']['data'];
  /**
   * The nodes' heartbeat interval and election timeout. The default follows the Raft paper. The durations of
   * faults scale with the election timeout.
   */
  readonly times?: Times | undefined;
  /** Whether the nodes can change several voters at once. Default true. */
  readonly changesJointly?: boolean;
  /** The minimum throughput for a run to count as a test. Default 5, which any working node far exceeds. */
  readonly operationsPerSecondMin?: number;
  /** Whether the plan may kill the nodes one after another, which leaves logs of different lengths. Default true. */
  readonly staggersKills?: boolean;
  /** Whether a long plan begins with the scenarios of a default run. Default false. */
  readonly hasRounds?: boolean;
  /**
   * The fault kinds that must occur for the run to pass. It takes longer than its duration if they need that. By
   * default, only the first of `kinds` that the cluster allows.
   */
  readonly requiredKinds?: readonly FaultKind[];
  /** Set for a store with an adapter. */
  readonly abilities?: Abilities;
  /** The kinds of fault that take a store so long that it gets them only in a default run, or if they are required. */
  readonly storeRounds?: { readonly kinds: readonly FaultKind[] };
}

export type Times = Pick<Plan, 'heartbeatMs' | 'electionMs'>;

/** The election timeout that Raft §9.3 suggests, and a heartbeat interval of a third of its minimum. */
export const defaultTimes: Times = { heartbeatMs: 50, electionMs: [150, 300] };
/** The node contract states this default. It lets a request outlast several default election timeouts. */
const requestTimeoutMs = 2_000;
/** The shortest stall that the node contract forbids. */
const recoverWithinMs = 5_000;
/**
 * The time limit for recovery, as a multiple of the maximum election timeout. The limit is never less than
 * `recoverWithinMs`.
 */
const recoverWithinElections = 10;
/** Enough clients that some are idle while others wait for a response. */
const clientsPerNode = 10;
/** Few, so that operations meet on a key. More than one, because the check's cost grows with each key's concurrency. */
const keysByDefault = 5;
/**
 * The number of entries between snapshots. It is small so that each node compacts its log dozens of times a
 * minute, and a node that is away for a second or two needs a snapshot.
 */
export const defaultSnapshotEntries = 100;

/** Generates a plan. The same options always produce an identical plan. */
export function generatePlan(options: PlanOptions): Plan {
  const [plan, limits] = [planWithoutFaults(options), scenarioLimitsOf(options)];
  if (hasCore(options)) return withDefaultScenarios(plan, limits);
  const possible = possibleKinds(options);
  const { requiredKinds: required = possible.slice(0, 1), staggersKills = true, storeRounds } = options;
  const fromCore = storeRounds?.kinds.filter((kind) => required.includes(kind)) ?? [];
  if (possible.length + required.length === 0) return plan;
  return withEpisodes(
    plan,
    { ...limits, kinds: [...options.kinds, ...fromCore] },
    { required, staggersKills, fromCore },
  );
}

export function planWithoutFaults(options: PlanOptions): Plan {
  const { seed, durationMs, times = defaultTimes, operationsPerSecondMin = 5 } = options;
  const voters = numberedNodes(options.nodes);
  const nodes = hasSpare(options) ? numberedNodes(options.nodes + 1) : voters;
  return {
    version: 1,
    seed,
    nodes,
    voters,
    durationMs,
    heartbeatMs: times.heartbeatMs,
    electionMs: times.electionMs,
    snapshotEntries: defaultSnapshotEntries,
    requestTimeoutMs,
    recoverWithinMs: recoveryMsOf(times),
    workload: {
      name: options.workload ?? 'registers',
      rate: options.rate,
      concurrency: options.concurrency ?? clientsPerNode * nodes.length,
      keys: options.keys ?? keysByDefault,
      ...(options.data && { keylessWrites: true, data: options.data }),
    },
    schedule: [],
    coverage: [
      {
        name: 'operations-ok',
        atLeast: Math.max(1, Math.floor((operationsPerSecondMin * durationMs) / 1_000)),
      },
    ],
  };
}

export function recoveryMsOf({ electionMs: [, longestMs] }: Times): number {
  return Math.max(recoverWithinMs, recoverWithinElections * longestMs);
}

/** Returns whether the plan is that of a default run, which begins with the core's scenarios. */
export function hasCore({ hasRounds, durationMs, nodes, kinds }: PlanOptions): boolean {
  return hasRounds === true && durationMs >= durationMsMin && nodes >= 3 && kinds.includes('partition');
}

function scenarioLimitsOf(options: PlanOptions): ScenarioLimits {
  const {
    nodes,
    kinds,
    storeRounds,
    times = defaultTimes,
    changesJointly = true,
    abilities = allAbilities,
  } = options;
  return {
    nodes,
    kinds: [...kinds, ...(storeRounds?.kinds ?? [])],
    timeoutMs: times.electionMs[1],
    changesJointly,
    abilities: { ...abilities, spares: abilities.spares && nodes < votersMax },
  };
}

/** Returns the requested fault kinds that an episode can inject into this cluster. */
export function possibleKinds(options: PlanOptions): FaultKind[] {
  return [...new Set(options.kinds)].filter((kind) => {
    const { isGenerated, nodesMin } = faultTraits[kind];
    return isGenerated && nodesMin <= options.nodes && (kind !== 'membership' || hasSpare(options));
  });
}

function hasSpare({ kinds, nodes }: PlanOptions): boolean {
  return kinds.includes('membership') && nodes < votersMax;
}

/**
 * Returns a seed based on the current time. This is the only random value that is not derived from a seed.
 */
export function randomSeed(): number {
  return seededRandom(Date.now() >>> 0).int(0, seedMax);
}
