/** Restricts the generated plans of `verify` to the parts that are graded. Without restrictions, they are the same. */
import { requestedPlan } from '../../formats/plan/generate/requested-plan.ts';
import { generatedKinds, kindsWhere, type FaultKind, type Plan } from '../../formats/plan/plan.ts';
import { defaultRun } from '../../stages/random-runs.ts';
import type { Search } from './rubric.ts';

/** More entries than any run writes. */
const neverCompacts = 1_000_000;

export function restrictedPlan({ without }: Search, generate: (kinds: readonly FaultKind[]) => Plan): Plan {
  const plan = generate(
    kindsWhere(
      ({ feature, ending }) =>
        !without.some((each) => each === (ending === 'restart' ? 'restarts' : feature)),
    ),
  );
  return {
    ...plan,
    ...(without.includes('snapshot') && { snapshotEntries: neverCompacts }),
    ...(without.includes('idempotency') && { workload: { ...plan.workload, retries: false } }),
  };
}

export function clusterPlan(search: Search, seed: number): Plan {
  return restrictedPlan(search, (allowed) => {
    const kinds = generatedKinds.filter((kind) => allowed.includes(kind));
    return requestedPlan({ ...defaultRun, seed, kinds }, { hasNemesisOption: false, hasTimeOption: false })
      .plan;
  });
}
