/**
 * Derives a simulated run from its seed: the test plan, and the fault rates and delays of the network, disks
 * and clocks.
 */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { generatePlan, planWithoutFaults } from '../formats/plan/generate/generate-plan.ts';
import { requestedPlan } from '../formats/plan/generate/requested-plan.ts';
import { generatedKinds, type Plan } from '../formats/plan/plan.ts';
import { generateConditions, realConditions, type SimulatedConditions } from './world/conditions.ts';
import type { ReferenceOptions } from './reference/reference-program.ts';

/** A plan, and the simulated machines on which it runs. */
export interface SimSetup extends Pick<ReferenceOptions, 'timingSkipped' | 'usesRpc'> {
  readonly plan: Plan;
  readonly conditions: SimulatedConditions;
}

export interface SimRunOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly durationMs: number;
  /**
   * Target rate of all clients together, in operations per second. Some runs multiply it by one of
   * `rateFactors`.
   */
  readonly rate: number;
  /**
   * Whether the run imitates `raft-lab test`. If so, it has random faults of every kind, a reliable network and
   * reliable disks, and checks only what is observable from outside the nodes.
   */
  readonly blackBox?: boolean | undefined;
  /** With `blackBox`, whether the run has exactly the plan, the workload and the RPCs of `make jepsen`. */
  readonly isDefaultRun?: boolean | undefined;
  /** Whether a node keeps running after it violates an invariant. Violations then do not fail the run. */
  readonly keepGoing?: boolean | undefined;
  /** Whether the nodes print trace lines, which are then checked too (`docs/reference/trace.md`). */
  readonly traced?: boolean | undefined;
  /**
   * Whether the messages between the nodes are captured and checked. Use it only with `blackBox`: the capture
   * pairs responses with requests, which needs a network that neither reorders nor shortens messages.
   */
  readonly captured?: boolean | undefined;
  /** Replaces the episodes. Used only with `blackBox`. */
  readonly schedule?: Plan['schedule'] | undefined;
}

export const simDefaults = { nodes: 5, durationMs: 60_000, rate: 16 } as const;

const clientsPerNode = 3;

/**
 * Each run multiplies the request rate by one of these factors. One run in five gets a higher rate, so that a
 * partitioned leader accumulates entries that the other nodes do not have.
 */
const rateFactors = [1, 1, 1, 1, 4] as const;

/**
 * The probability that a given kind of fault is enabled in a run. Different runs thus test different
 * combinations of faults (swarm testing).
 */
const faultChance = 0.7;

export function generateSimRun({
  seed,
  nodes,
  durationMs,
  rate,
  blackBox,
  isDefaultRun,
  schedule,
}: SimRunOptions): SimSetup {
  const options = { seed, nodes, durationMs, kinds: generatedKinds, rate };
  if (isDefaultRun === true) {
    const { plan } = requestedPlan(options, { hasNemesisOption: false, hasTimeOption: true });
    return { conditions: realConditions, plan, usesRpc: true };
  }
  if (blackBox === true) {
    return {
      conditions: realConditions,
      plan:
        schedule === undefined
          ? generatePlan(options)
          : { ...planWithoutFaults(options), schedule, coverage: [] },
    };
  }
  const conditions = generateConditions(seed);
  const random = seededRandom(forkSeed(seed, 'faults'));
  const kinds = generatedKinds
    .filter((kind) => kind !== 'power-cut')
    .filter(() => random.chance(faultChance))
    // If `churnEveryMs` is set, the simulator makes random membership changes by itself, so the plan needs
    // none.
    .filter((kind) => kind !== 'membership' || conditions.churnEveryMs === null);
  const plan = generatePlan({
    seed,
    nodes,
    durationMs,
    // In the simulator a kill can also cut the power, so the two fault kinds are enabled together.
    kinds: kinds.includes('kill') ? [...kinds, 'power-cut'] : kinds,
    rate: rate * random.pick(rateFactors),
    concurrency: clientsPerNode * nodes,
    keys: random.int(2, 5),
    // The invariants check every vote, so they need no staggered kills.
    staggersKills: false,
    requiredKinds: [],
  });
  return {
    conditions,
    plan: {
      ...plan,
      snapshotEntries: conditions.snapshotEntries,
      othersChangeVoters: conditions.churnEveryMs !== null,
      // A single run is not required to cover any particular situation. Coverage is checked over all seeds
      // together, with the counters in `counters.ts`.
      coverage: [],
    },
  };
}

/** Returns the setup in which the search runs a plan. Its triggered faults need the nodes' RPCs. */
export function searchSetup(plan: Plan): SimSetup {
  return { plan, usesRpc: true, ...environmentOf(plan.seed) };
}

/** Some seeds have no faults but those of their plan, so that speed and traffic are checked too. */
function environmentOf(seed: number): Omit<SimSetup, 'plan'> {
  const generated = generateConditions(seed);
  const random = seededRandom(forkSeed(seed, 'environment'));
  if (random.chance(1 / 4)) return { conditions: { ...realConditions, startMs: generated.startMs } };
  return {
    conditions: {
      ...generated,
      // Slow links make candidates compete, and quick starts let old messages reach the next incarnation.
      ...(random.chance(1 / 3) && { network: { ...generated.network, reordered: 0.8, extraDelayMsMax: 20 } }),
      ...(random.chance(1 / 2) && { startMs: [1, 10] }),
      // Only the plan changes the membership, so that the checks know which nodes form a majority.
      churnEveryMs: null,
      wipeEveryMs: null,
    },
    timingSkipped: {
      reason: 'the simulator slowed disks or lost messages, so a correct node can be slow or resend data',
      remedy: 'Other seeds check this.',
    },
  };
}
