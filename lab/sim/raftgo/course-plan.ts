/** Derives the plan for a simulated run of course code from its seed. */
import type { Times } from '../../formats/plan/generate/generate-plan.ts';
import { generateTriggeredPlan } from '../../formats/plan/generate/triggered-plan.ts';
import { kindsWhere, type FaultKind, type Plan } from '../../formats/plan/plan.ts';

/** The faults that the search chooses from. Every plan has quiet phases anyway. */
export const courseKinds: readonly FaultKind[] = kindsWhere(({ simulation }) => simulation !== 'none').filter(
  (kind) => kind !== 'quiet',
);

export interface CoursePlanOptions {
  readonly seed: number;
  readonly nodes?: number | undefined;
  readonly durationMs?: number | undefined;
  readonly rate?: number | undefined;
  /** The kinds of faults. Those that are not in `courseKinds` are ignored. */
  readonly kinds?: readonly FaultKind[] | undefined;
  /** Only for a guest: the features that the faults may use. By default, those of a finished starter. */
  readonly features?: readonly string[] | undefined;
  /** Only for a guest: whether its clients send no writes. */
  readonly readOnly?: boolean | undefined;
  /** Only for a guest: the properties that decide the verdict. By default, all. */
  readonly judgedBy?: readonly string[] | undefined;
}

/** A student's timeouts are in the code. These only set the durations of the faults. */
const typicalTimes: Times = { heartbeatMs: 100, electionMs: [300, 600] };
/** The course's tests allow this long for an agreement. */
const recoverWithinMs = 10_000;

/** Faults that need a feature which the guest lacks are skipped. */
const starterFeatures = ['rpc', 'snapshot', 'membership', 'joint'];
/** No run reaches this threshold. A student may have written the compaction, but not yet the transfer of snapshots. */
const withoutSnapshots = { snapshotEntries: 100_000 };

export function generateGuestPlan({
  features = starterFeatures,
  judgedBy,
  readOnly,
  ...options
}: CoursePlanOptions): Plan {
  const plan = generateTriggeredPlan({ ...options, features, duplicates: false });
  return {
    ...plan,
    ...(!features.includes('snapshot') && withoutSnapshots),
    ...(readOnly === true && { workload: { ...plan.workload, readOnly } }),
    ...(judgedBy && { judgedBy: [...judgedBy] }),
  };
}

export function generateCoursePlan({
  seed,
  nodes,
  durationMs,
  rate,
  kinds = courseKinds,
}: CoursePlanOptions): Plan {
  const plan = generateTriggeredPlan({
    seed,
    nodes,
    durationMs,
    rate,
    kinds: courseKinds.filter((kind) => kinds.includes(kind)),
    // Steps that need a feature which the code lacks are skipped.
    features: ['rpc', 'snapshot'],
    duplicates: false,
    // The course has no cluster of even size, so a wrong quorum of four is harmless there.
    sizes: [3, 3, 3, 5, 5],
    times: typicalTimes,
  });
  return { ...plan, recoverWithinMs };
}
