/** Draws from one seed the plan of a run in virtual time, and how bad its world is. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { drawPlan } from '../formats/plan/draw-plan.ts';
import { generatedKinds, type Plan } from '../formats/plan/plan.ts';
import { drawConditions, realConditions, type Conditions } from './world/conditions.ts';

export interface SimRunOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly durationMs: number;
  /** Operations a second that all clients together try to begin; in some runs more. */
  readonly rate: number;
  /** Draws the plan of `raft-lab test` for a realistic world, and judges only answers and statuses. */
  readonly blackBox?: boolean | undefined;
  /** Whether a node goes on that breaks a law. With `blackBox` the laws then decide nothing. */
  readonly keepGoing?: boolean | undefined;
  /** Whether the nodes print their traces, which are judged too (`docs/trace.md`). */
  readonly traced?: boolean | undefined;
  /** Whether the run is also judged by the messages between the nodes. */
  readonly overheard?: boolean | undefined;
  /** With `blackBox`: in place of the steps that would be drawn. */
  readonly schedule?: Plan['schedule'] | undefined;
}

export const simDefaults = { nodes: 5, durationMs: 60_000, rate: 16 } as const;

const clientsPerNode = 3;

/** Some runs are busier, so that a leader that is cut off has more in its log than others know. */
const rateFactors = [1, 1, 1, 1, 4] as const;

/** Each kind of fault is part of a run with this probability, so that they are seen in all combinations. */
const faultShare = 0.7;

export function drawSimRun({ seed, nodes, durationMs, rate, blackBox, schedule }: SimRunOptions): {
  readonly plan: Plan;
  readonly conditions: Conditions;
} {
  if (blackBox === true) {
    const plan = drawPlan({ seed, nodes, durationMs, kinds: generatedKinds, rate });
    return {
      conditions: realConditions,
      plan: schedule === undefined ? plan : { ...plan, schedule, coverage: [] },
    };
  }
  const conditions = drawConditions(seed);
  const random = seededRandom(forkSeed(seed, 'faults'));
  const kinds = generatedKinds
    .filter((kind) => kind !== 'power-cut')
    .filter(() => random.chance(faultShare))
    // Either somebody changes the configuration behind the lab's back, or the lab does so itself.
    .filter((kind) => kind !== 'membership' || conditions.churnEveryMs === null);
  const plan = drawPlan({
    seed,
    nodes,
    durationMs,
    // A killed node's machine may lose its power here as well, so the two come together.
    kinds: kinds.includes('kill') ? [...kinds, 'power-cut'] : kinds,
    rate: rate * random.pick(rateFactors),
    concurrency: clientsPerNode * nodes,
    keys: random.int(2, 5),
  });
  return {
    conditions,
    plan: {
      ...plan,
      schedule: random.chance(1 / 2) ? plan.schedule : slowed(plan),
      snapshotEntries: conditions.snapshotEntries,
      othersChangeVoters: conditions.churnEveryMs !== null,
      // A single run need not show everything: the campaign's counters tell whether all runs together did.
      coverage: [],
    },
  };
}

const slowedBy = 3;

/** The beginning of the schedule, in slow motion: some rules show only if a fault lasts for seconds. */
function slowed({ schedule, durationMs }: Plan): Plan['schedule'] {
  return schedule
    .map((step) => ({ ...step, afterMs: step.afterMs * slowedBy, forMs: step.forMs * slowedBy }))
    .filter(({ afterMs, forMs }) => afterMs + forMs <= durationMs);
}
