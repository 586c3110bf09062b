/** The runs that follow a part's search, or replace it for a node that cannot be simulated. */
import { builtInText } from '../../../scenario/catalogue.ts';
import { withQuietPhase } from '../../../formats/plan/generate/fixed-scenarios.ts';
import { faultKinds, generatedKinds, planSchema, type Fault, type Plan } from '../../../formats/plan/plan.ts';
import { faultsOf, parsePlanned } from '../../../formats/plan/scenario/plan-scenarios.ts';
import { generatePlan } from '../../../formats/plan/generate/generate-plan.ts';
import { shapedPlan, type PlanShape } from '../../../formats/plan/generate/plan-shape.ts';

const generated = new Map<string, Plan>();

/** The list of tests is made again after each result, so every plan is generated only once. */
export function searchPlan(kind: 'cluster' | 'load', shape: PlanShape, seed: number): Plan {
  const key = JSON.stringify([kind, shape, seed]);
  const plan = generated.get(key) ?? (kind === 'load' ? loadPlan : clusterPlan)(shape, seed);
  generated.set(key, plan);
  return plan;
}

/** The scenarios and episodes of a default run. */
function clusterPlan(shape: PlanShape, seed: number): Plan {
  const load = { nodes: 5, durationMs: 60_000, rate: 400, workload: 'mixed' } as const;
  return shapedPlan(shape, generatedKinds, (kinds) =>
    withQuietPhase(generatePlan({ ...load, ...shape, seed, kinds, hasRounds: true })),
  );
}

const isolate = { kind: 'partition', shape: 'isolate', cut: 'black-hole' } as const;
const burst = { kind: 'burst', count: 20 } as const;
const lostResponses = { kind: 'lost-answers', target: 'leader', cut: 'black-hole' } as const;
const schedule: Plan['schedule'] = [
  { id: 'lagging', afterMs: 300, forMs: 1_200, fault: { ...isolate, target: 'followers:1' } },
  { id: 'deposed', afterMs: 1_800, forMs: 700, fault: { ...isolate, target: 'leader' } },
  { id: 'writes', afterMs: 2_150, forMs: 20, fault: { ...burst, of: 'write', target: 'leader' } },
  { id: 'reads', afterMs: 2_250, forMs: 20, fault: { ...burst, of: 'read', target: 'like:deposed' } },
  // Other clients go on while a few wait to retry.
  ...[3_000, 3_400, 3_800, 4_200].map((afterMs, at) => ({
    id: `lost-responses-${at}`,
    afterMs,
    forMs: 60,
    fault: lostResponses,
  })),
  { id: 'paused', afterMs: 4_900, forMs: 600, fault: { kind: 'pause', target: 'leader' } },
  { id: 'restarted', afterMs: 6_000, forMs: 200, fault: { kind: 'power-cut', target: 'all' } },
];

/**
 * A short plan with many clients and a growing state, for virtual time. The plans of a search have few operations, so
 * they miss the bugs that need a long queue, many sessions or a large snapshot.
 */
function loadPlan(shape: PlanShape, seed: number): Plan {
  const load = { nodes: 3, durationMs: 7_000, rate: 400, concurrency: 60, workload: 'mixed' } as const;
  // The schema orders the fields as in a plan that a replay reads from its file.
  return planSchema.parse(
    shapedPlan(shape, faultKinds, (kinds) => {
      const plan = generatePlan({ ...load, seed, kinds: [] });
      const isAllowed = ({ kind }: Fault): boolean => kinds.includes(kind);
      const last = { name: 'last-of-two', text: builtInText('membership/last-of-two'), idPrefix: 's' };
      return {
        ...plan,
        requestTimeoutMs: 500,
        schedule: schedule.filter(({ fault }) => isAllowed(fault)),
        ...(faultsOf(parsePlanned(last, plan)).every(isAllowed) && { scenarios: [last] }),
      };
    }),
  );
}
