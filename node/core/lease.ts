/**
 * Leader leases (thesis §6.4.1). A voter that receives a heartbeat refuses to vote for the minimum election
 * timeout. Once a quorum has acknowledged a heartbeat, no other leader can be elected for that long, so the
 * leader can serve reads without another heartbeat round. The lease is measured from when the heartbeat was
 * sent.
 *
 * Leases assume bounded clock drift: during one lease, two clocks must not drift apart by more than the
 * minimum election timeout minus the lease duration. Larger drift can cause a stale read, but affects nothing
 * else.
 */
import { quorumValue } from './quorum.ts';
import type { Leader, State } from './state.ts';

/** Number of recent heartbeat rounds whose start time is kept. A lease from an older round has expired. */
const maxRounds = 64;

/**
 * Records when a heartbeat round starts, because the lease is measured from that time. `state.nowMs` can be
 * slightly behind the real clock, which is safe: the lease then only expires earlier.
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
  // Once this leader has sent TimeoutNow, its lease is no longer safe. The target of the leadership transfer
  // can win an election as soon as TimeoutNow arrives, and that message can be delayed for any time.
  if (state.leaseMs === 0 || leader.hasHandedOver) return false;
  const confirmed = confirmedRound(state, leader);
  const begun = leader.roundsBegun.findLast(({ round }) => round <= confirmed);
  return begun !== undefined && state.nowMs - begun.atMs < state.leaseMs;
}

/**
 * Whether this node must refuse to vote because a leader could still hold a lease. This also applies just
 * after a restart, because the node may have acknowledged a heartbeat before it went down.
 */
export function isBoundByLease({ leaseMs, leaderSilence, timing }: State): boolean {
  return leaseMs > 0 && leaderSilence < timing.electionTicksMin;
}
