/** What the plans of a search have in common. Callers pass a shape whole, so a new option changes only this file. */
import * as z from 'zod';
import { faultTraits, generatedKinds } from '../../../scenario/fault-traits.ts';
import { faultKinds, type FaultKind } from '../../../scenario/fault.ts';
import { planSchema, type Plan } from '../plan.ts';
import { episodePlan, type EpisodePlanLimits } from './episode-plan.ts';
import { defaultTimes } from './generate-plan.ts';
import { allAbilities } from './scenarios/source.ts';

/** The seed chooses whatever is omitted. Journals store a shape, so the order of the fields must stay. */
export const planShapeSchema = z.strictObject({
  /** What belongs to later labs or parts. */
  without: z
    .array(z.enum(['restarts', 'idempotency', 'snapshot', 'membership', 'joint', 'transfer']))
    .readonly()
    .optional(),
  /** The kinds of faults. By default, all that the host and the node allow. */
  kinds: z.array(z.enum(faultKinds)).readonly().optional(),
  nodes: z.int().exactOptional(),
  durationMs: z.number().exactOptional(),
  rate: z.number().exactOptional(),
  /** Whether the clients send no writes. */
  readOnly: z.boolean().optional(),
  /** The properties that decide the verdict. By default, all. */
  judgedBy: z.array(z.string()).optional(),
});
export type PlanShape = z.infer<typeof planShapeSchema> & Pick<Plan, 'excusesPauses'>;

/** Returns a plan or a shape for a rubric or the tutorial, whose released grades demand no progress during a pause. */
export function excusingPauses<Tests extends PlanShape | Plan>(tests: Tests): Tests {
  return { ...tests, excusesPauses: true };
}

/** What a host can run on a node, and the defaults that suit it. */
export interface PlanLimits extends EpisodePlanLimits {
  readonly recoverWithinMs?: number;
}

/** A fault that needs a feature which the node lacks is skipped in the run. */
export const simulatedLimits: PlanLimits = {
  kinds: [...generatedKinds, 'message'],
  abilities: allAbilities,
  changesJointly: true,
  // In virtual time, a fault hits its event exactly, and waiting costs less than data does.
  prefersEvents: true,
  // The nodes may use longer timeouts than the plan.
  stableTimeouts: 3,
  openings: false,
  hasFewOperations: true,
  largeValues: false,
  sizes: [3, 3, 3, 4, 5],
  rounds: 4,
};

/** A round takes about this many election timeouts. */
const roundTimeouts = 7;
/** The limit on rounds keeps an episode's text within a few megabytes. */
const roundsMax = 2_000;

/** More entries than any run writes. A student may have written the compaction, but not yet the transfer. */
export const neverCompacts = 1_000_000;

/** The fields are in the order of a plan that was read from a file, so that a replay has the same digest. */
export function searchPlan(limits: PlanLimits, seed: number, shape: PlanShape = {}): Plan {
  const { nodes, durationMs, rate = limits.rate } = shape;
  const [, timeoutMs] = (limits.times ?? defaultTimes).electionMs;
  const shaped: PlanLimits = {
    ...limits,
    rate,
    changesJointly: limits.changesJointly && !leavesOut(shape, 'joint'),
    ...(leavesOut(shape, 'snapshot') && { compactEvery: neverCompacts }),
    ...(nodes !== undefined && { sizes: [nodes] }),
    ...(durationMs !== undefined && {
      rounds: Math.min(roundsMax, Math.ceil(durationMs / (roundTimeouts * timeoutMs))),
    }),
  };
  const plan = shapedPlan(shape, limits.kinds, (kinds) => episodePlan({ ...shaped, kinds }, seed));
  return planSchema.parse({
    ...plan,
    durationMs: durationMs ?? plan.durationMs,
    recoverWithinMs: limits.recoverWithinMs ?? plan.recoverWithinMs,
    workload: { ...plan.workload, rate: rate ?? plan.workload.rate },
  });
}

/** @param generate gets those of the `possible` kinds of faults that the shape allows */
export function shapedPlan(
  shape: PlanShape,
  possible: readonly FaultKind[],
  generate: (kinds: readonly FaultKind[]) => Plan,
): Plan {
  const { kinds = possible, readOnly, judgedBy, excusesPauses } = shape;
  const plan = generate(
    possible.filter((kind) => {
      const { feature, ending } = faultTraits[kind];
      return kinds.includes(kind) && !leavesOut(shape, ending === 'restart' ? 'restarts' : feature);
    }),
  );
  return {
    ...plan,
    ...(leavesOut(shape, 'snapshot') && { snapshotEntries: neverCompacts }),
    ...(judgedBy && { judgedBy }),
    ...(excusesPauses === true && { excusesPauses }),
    workload: {
      ...plan.workload,
      ...(leavesOut(shape, 'idempotency') && { retries: false }),
      ...(readOnly === true && { readOnly }),
    },
  };
}

function leavesOut({ without = [] }: PlanShape, topic: string | null): boolean {
  return without.some((each) => each === topic);
}
