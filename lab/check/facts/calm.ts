/**
 * Finds the times in which nothing disturbed the nodes: no fault in force, every started node runs, and the
 * lab asked the cluster for nothing. Only then has a node to do its duties in time.
 */
import type { Membership, NodeId } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { stretches, type Period, type Span } from './periods.ts';

/** A calm with one certain configuration, in which the lab asked for no change and no other leader. */
export interface SettledTime extends Span {
  readonly configuration: Membership;
  /** Nodes that ran when it began. */
  readonly nodes: readonly NodeId[];
}

/** Times without faults. The lab may have asked for changes as the cluster's operator. */
export function calmTimes(periods: readonly Period[]): Span[] {
  return stretches(periods, (period) => (isCalm(period) ? {} : undefined));
}

export function settledTimes(periods: readonly Period[]): SettledTime[] {
  return stretches(periods, (period) => {
    const [configuration, ...others] = period.possible;
    const isSettled = isCalm(period) && period.requests.size === 0 && others.length === 0;
    return isSettled && configuration !== undefined
      ? { configuration, nodes: [...period.up].toSorted() }
      : undefined;
  });
}

/** While the lab heals, it undoes the rest of its steps. */
function isCalm({ phase, isCutOff, faults, down }: Period): boolean {
  const isWorking = phase === 'faults' || phase === 'recover' || phase === 'final-reads';
  return isWorking && !isCutOff && faults.size === 0 && down.size === 0;
}

const electionsInGrace = 10;

/** The time that a healthy cluster may take for its duties. */
export function graceNs({ plan }: { readonly plan: Plan }): number {
  return Math.max(plan.recoverWithinMs, electionsInGrace * plan.electionMs[1]) * 1e6;
}
