import type { Plan } from '../plan/plan.ts';
import type { HistoryEvent } from './history.ts';

/** Returns the plan with only the unusual data that its run used. */
export function withAcceptedData(plan: Plan, history: readonly HistoryEvent[]): Plan {
  const tried = history.find((event) => event.f === 'workload-data');
  return tried === undefined ? plan : withOnlyData(plan, tried.value.accepted);
}

export function withOnlyData(plan: Plan, kinds: readonly string[]): Plan {
  const data = plan.workload.data?.filter((kind) => kinds.includes(kind));
  return { ...plan, workload: { ...plan.workload, data } };
}
