/**
 * Finds the fault-free intervals of a run, in which no fault is active and every started node is running.
 * Liveness deadlines apply only during these intervals.
 */
import type { Membership, NodeId } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { mergePeriods, type Period, type Span, type Conditions } from './periods.ts';
import type { RunSetup } from '../../formats/history/setup.ts';

/**
 * An interval with no fault, a known configuration, and no membership change or leadership transfer in
 * progress.
 */
export interface StableInterval extends Span {
  readonly configuration: Membership;
  /** The nodes that were running at the start of the interval. */
  readonly nodes: readonly NodeId[];
}

/** Returns the fault-free intervals. A membership change or leadership transfer does not count as a fault. */
export function faultFreeIntervals(periods: readonly Period[]): Span[] {
  return mergePeriods(periods, (period) => (isFaultFree(period) ? {} : undefined));
}

export function stableIntervals(periods: readonly Period[]): StableInterval[] {
  return mergePeriods(periods, (period) => {
    const [configuration, ...others] = period.possible;
    const isStable = isFaultFree(period) && period.requests.size === 0 && others.length === 0;
    return isStable && configuration !== undefined
      ? { configuration, nodes: [...period.up].toSorted() }
      : undefined;
  });
}

/** The heal phase is not fault-free, because the lab is still removing the remaining faults. */
export function isFaultFree({ phase, cutOff, faults, down, damaged }: Conditions): boolean {
  const isWorking = phase === 'faults' || phase === 'recover' || phase === 'final-reads';
  return isWorking && cutOff.size === 0 && faults.size === 0 && down.size === 0 && damaged.size === 0;
}

/** The node contract allows this many election timeouts without progress, which leaves room for split votes. */
const electionsInGrace = 10;

/** Returns how long a healthy cluster may take to make progress, for example to catch up a follower. */
export function graceNs({ plan, progressWithinMs = 0 }: { readonly plan: Plan } & RunSetup): number {
  return Math.max(plan.recoverWithinMs, progressWithinMs, electionsInGrace * plan.electionMs[1]) * 1e6;
}
