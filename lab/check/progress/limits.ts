/** How long a correct Raft may seem stalled. Each entry is work or a wait that the lab cannot observe. */
import { adapterLimitMs, catchUpMs, storeStallMs } from '../../formats/history/limits.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { ProgressState } from './progress-state.ts';

/** A leader may find and fill the gap in a follower's log at one entry per heartbeat. */
const heartbeatsPerEntry = 2;

interface Unobserved {
  readonly guarantees: Guarantees;
  /** Whether the statuses have neither terms nor indexes. */
  readonly isOpaque: boolean;
  /** The length of a recent fault, minus the time since its end. A backoff may have grown that long. */
  readonly backoffMs: number;
  /** How many entries a leader may have to search without a captured message to show it. */
  readonly entries: number;
  /** What a lasting latency adds to each step of that search. */
  readonly roundTripMs: number;
}

export function stallLimitMs(
  plan: Plan,
  { goal, stableMs }: ProgressState,
  { guarantees, isOpaque, backoffMs, entries, roundTripMs }: Unobserved,
): number {
  const unobservedMs = Math.max(
    entries * (heartbeatsPerEntry * plan.heartbeatMs + roundTripMs),
    goal === 'change' ? catchUpMs : 0,
    guarantees.keepsTimeLimits ? 0 : Math.max(storeStallMs, backoffMs),
    isOpaque && !guarantees.reportsExactStatus ? adapterLimitMs : 0,
  );
  const limitMs = Math.max(plan.recoverWithinMs, Math.min(unobservedMs, adapterLimitMs));
  return goal === 'stability' ? limitMs + stableMs : limitMs;
}

/** Returns how long the lab waits before it suspects a stall. That is at least five election timeouts, and fails no node. */
export function suspicionMsOf({ recoverWithinMs }: Plan): number {
  return recoverWithinMs / 2;
}
