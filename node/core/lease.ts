/**
 * Leader leases (thesis §6.4.1). While a quorum is bound not to vote for another node, the leader serves
 * reads without a heartbeat round. A lease starts when the leader sends a heartbeat. A voter that receives
 * the heartbeat refuses to vote for the minimum election timeout.
 *
 * Leases assume bounded clock drift: during one lease, no clock may gain on another by more than the minimum
 * election timeout minus the lease duration. Otherwise a read may be stale, but nothing else is affected.
 */
import { quorumValue } from './quorum.ts';
import type { Leader, State } from './state.ts';

/** Number of heartbeat rounds whose start time is remembered. A lease spans fewer rounds than this. */
const maxRounds = 64;

/**
 * Records the start of a heartbeat round. `nowMs` may lag behind the clock, which only shortens the lease.
 */
export function recordRoundStart(state: State, leader: Leader): void {
  if (state.leaseMs === 0) return;
  leader.roundsBegun.push({ round: leader.round, atMs: state.nowMs });
  if (leader.roundsBegun.length > maxRounds) leader.roundsBegun.shift();
}

/** Returns the latest heartbeat round that a quorum has acknowledged. */
export function confirmedRound(state: State, leader: Leader): number {
  return quorumValue(state.configuration, (voter) =>
    voter === state.id ? leader.round : (leader.progress.get(voter)?.ackedRound ?? 0),
  );
}

/** Whether the leader has a valid lease. */
export function holdsLease(state: State, leader: Leader): boolean {
  // The target of a leadership transfer may be elected despite the lease, however late TimeoutNow arrives.
  if (state.leaseMs === 0 || leader.hasHandedOver) return false;
  const confirmed = confirmedRound(state, leader);
  const begun = leader.roundsBegun.findLast(({ round }) => round <= confirmed);
  return begun !== undefined && state.nowMs - begun.atMs < state.leaseMs;
}

/** Whether this node must refuse votes because a leader may hold a lease, possibly from before a restart. */
export function isBoundByLease({ leaseMs, leaderSilence, timing }: State): boolean {
  return leaseMs > 0 && leaderSilence < timing.electionTicksMin;
}
