import type { HistoryEvent, Membership, ProgressDemand } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { Conditions } from '../facts/periods.ts';
import { ClusterState } from './cluster-state.ts';
import { ProgressCheck } from './progress-check.ts';
import type { Majority } from './progress-state.ts';
import { majorityOf, owes } from './rule.ts';

/** Follows the progress checks of a history. The runner and the verdict both use it, so they cannot disagree. */
export class ProgressTracker {
  readonly checks: ProgressCheck[] = [];
  readonly cluster: ClusterState;
  #cached:
    | { conditions: Conditions; inUse: readonly Membership[]; majority: Majority | undefined }
    | undefined;

  constructor(plan: Plan) {
    this.cluster = new ClusterState(plan);
  }

  /** The nodes that must serve requests now, if any must. */
  get majority(): Majority | undefined {
    return this.majorityFor({ property: 'available' });
  }

  majorityFor(demand: Pick<ProgressDemand, 'property' | 'isRequested'>): Majority | undefined {
    const { conditions, configurations, plan, guarantees } = this.cluster;
    const { inUse } = configurations;
    if (plan.othersChangeVoters === true && conditions.phase === 'faults') return undefined;
    if (this.#cached?.conditions !== conditions || this.#cached.inUse !== inUse)
      this.#cached = { conditions, inUse, majority: majorityOf(conditions, inUse, guarantees) };
    const { majority } = this.#cached;
    return majority !== undefined && owes(majority, demand, this.cluster) ? majority : undefined;
  }

  take(event: HistoryEvent): void {
    this.cluster.take(event);
    const latest = this.checks.at(-1);
    if (latest !== undefined && latest.end === undefined) latest.take(event, this.majorityFor(latest.demand));
    if (event.f !== 'progress-check' || event.value.stage !== 'begins') return;
    const majority = this.majorityFor(event.value);
    if (majority !== undefined) this.checks.push(new ProgressCheck(event, majority, this.cluster));
  }
}
