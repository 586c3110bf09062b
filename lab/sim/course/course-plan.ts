/** Derives the plan for a simulated run of course code from its seed. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { generatePlan, type Times } from '../../formats/plan/generate/generate-plan.ts';
import { generatedKinds, type FaultKind, type Plan } from '../../formats/plan/plan.ts';

export const courseDefaults = { nodes: 3, durationMs: 20_000, rate: 10 } as const;

/** The course's API has no membership changes or transfers, and the lab's persister handles the disk. */
const unsupported: readonly FaultKind[] = ['membership', 'transfer', 'stalled-disk', 'failing-disk'];
export const courseKinds: readonly FaultKind[] = generatedKinds.filter((kind) => !unsupported.includes(kind));

export interface CoursePlanOptions {
  readonly seed: number;
  readonly nodes?: number | undefined;
  readonly durationMs?: number | undefined;
  readonly rate?: number | undefined;
  /** The kinds of faults. Those that are not in `courseKinds` are ignored. */
  readonly kinds?: readonly FaultKind[] | undefined;
}

/** A student's timeouts are in the code. These only set the durations of the faults. */
const typicalTimes: readonly Times[] = [
  { heartbeatMs: 100, electionMs: [150, 300] },
  { heartbeatMs: 100, electionMs: [300, 600] },
];
const snapshotEntries = [3, 10, 30, 1_000];
/** The course's tests allow this long for an agreement. */
const recoverWithinMs = 10_000;

export function generateCoursePlan(options: CoursePlanOptions): Plan {
  const { seed, kinds = courseKinds, nodes = courseDefaults.nodes } = options;
  const { durationMs = courseDefaults.durationMs, rate = courseDefaults.rate } = options;
  const random = seededRandom(forkSeed(seed, 'course'));
  const plan = generatePlan({
    seed,
    nodes,
    durationMs,
    rate,
    concurrency: 2 * nodes,
    keys: 2,
    kinds: courseKinds.filter((kind) => kinds.includes(kind)),
    times: random.pick(typicalTimes),
  });
  // A single run is not required to cover any particular situation.
  return { ...plan, coverage: [], recoverWithinMs, snapshotEntries: random.pick(snapshotEntries) };
}
