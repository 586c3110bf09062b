/** The rule for progress (docs/reference/results.md#progress): who owes what, and for how long the lab waits. */
import { certainMembers, isQuorum, possibleVoters } from '../../formats/history/configurations.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import type { Membership, ProgressDemand } from '../../formats/history/history.ts';
import { majorityComponent } from '../facts/majorities.ts';
import type { Conditions } from '../facts/periods.ts';
import type { ClusterState } from './cluster-state.ts';
import { canWin, hasPairwiseMajority, hubsOf } from './partial-partitions.ts';
import type { Goal, Majority, ProgressState } from './progress-state.ts';
import type { StallTimer } from './stall-timer.ts';

/** What the rule reads of a check. */
export interface CheckedState extends ProgressState {
  readonly demand: ProgressDemand;
  readonly timer: StallTimer;
  readonly limitMs: number;
  /** Whether the nodes are under a partial partition that they do not claim to survive. */
  readonly isAdvisory: boolean;
  /** For how long all voters have kept the term since the write. */
  readonly keptLeaderMs: number;
  /** Whether every node that could serve the awaited request has failed it since the last advance. */
  readonly hasFailedRequests: boolean;
  hasServed(request: Goal): boolean;
}

/** Returns the nodes that may owe progress: a connected majority of every configuration that may be in use. */
export function majorityOf(
  now: Conditions,
  inUse: readonly Membership[],
  guarantees: Guarantees,
): Majority | undefined {
  // Peers cannot tell a paused node from one whose messages are held back.
  const up = now.up.difference(now.cutOff).difference(now.paused);
  const { nodes: connected = [], cuts = [] } = majorityComponent({ ...now, up }, guarantees) ?? {};
  const nodes = connected.filter((node) => !now.damaged.has(node));
  const members = certainMembers(now.possible).filter((node) => nodes.includes(node));
  const running = guarantees.runsAsNonMember ? nodes : members;
  if (!isQuorum(inUse, (node) => running.includes(node))) return undefined;
  const candidates = possibleVoters(inUse).filter((node) => connected.includes(node));
  const majority = { nodes, members, cuts, candidates };
  if (cuts.length === 0) return majority;
  // A damaged node can keep a leader in office without storing its entries.
  if (nodes.length < connected.length) return undefined;
  const component = { nodes: members, cuts };
  return hasPairwiseMajority(component, inUse) ? majority : { ...majority, hubs: hubsOf(component, inUse) };
}

/** Whether the majority can be checked for this demand now. */
export function owes(
  majority: Majority,
  { property, isRequested }: Pick<ProgressDemand, 'property' | 'isRequested'>,
  cluster: ClusterState,
): boolean {
  const { survivesPartialPartitions } = cluster.guarantees;
  if (cluster.conditions.paused.size > 0 && !cluster.checksPauses && isRequested !== true) return false;
  if (majority.cuts.length === 0) return true;
  // A member that cannot reach the leader neither follows it nor catches up.
  if (property !== 'available') return false;
  if (!survivesPartialPartitions && isRequested !== true) return false;
  return majority.hubs?.some((hub) => canWin(hub, majority, cluster)) ?? true;
}

/** Returns what the majority still owes. Catching up comes before the requests, because a write would hide a stall. */
export function goalOf(check: CheckedState): Goal {
  const { requests, catchesUp, stableMs } = check.demand;
  const keepsLeader = stableMs !== undefined && check.hasTerms;
  const agrees =
    check.leader !== undefined && check.voters.every((node) => check.status(node)?.term === check.term);
  if (keepsLeader && !agrees) return 'leader';
  if (catchesUp === true && check.lagging.length > 0) return 'catch-up';
  const unserved = requests.find((request) => !check.hasServed(request));
  if (unserved !== undefined) return unserved;
  if ((check.outdated?.length ?? 0) > 0) return 'visibility';
  if (catchesUp === true && check.hasTerms && check.targetIndex === undefined) return 'leader';
  return keepsLeader && check.keptLeaderMs < stableMs ? 'stability' : 'done';
}

/** A majority has stalled if it has failed its requests, and has not advanced for the limit while it was able to run. */
export function hasStalled(check: CheckedState): boolean {
  const { timer, limitMs } = check;
  // Advice accuses no node, so it need not wait until bad luck in elections is ruled out.
  const hasExpired = check.isAdvisory ? timer.idleMs >= limitMs : timer.hasExpired(limitMs);
  return check.goal !== 'done' && check.hasFailedRequests && hasExpired;
}

/** A check writes to a key of its own, so that it cannot overwrite a lost value before that is read. */
export const progressKey = 'raft-lab-progress';
