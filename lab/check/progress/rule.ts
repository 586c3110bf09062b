/** The rule for progress (docs/reference/results.md#progress): who owes what, and for how long the lab waits. */
import { certainMembers, isQuorum, possibleVoters } from '../../formats/history/configurations.ts';
import type { Membership } from '../../formats/history/history.ts';
import { servingMajority } from '../facts/majorities.ts';
import type { Conditions } from '../facts/periods.ts';
import type { Goal, CheckedState, Majority } from './progress-state.ts';

/** Returns the nodes that must make progress: a connected majority of every configuration that may be in use. */
export function majorityOf(
  now: Conditions,
  inUse: readonly Membership[],
  hasAdapter: boolean,
): Majority | undefined {
  const connected = servingMajority({ ...now, up: now.up.difference(now.cutOff) }, hasAdapter)?.nodes ?? [];
  const nodes = connected.filter((node) => !now.damaged.has(node));
  const members = certainMembers(now.possible).filter((node) => nodes.includes(node));
  // A store's node may exit as soon as it is no member.
  if (!isQuorum(inUse, (node) => (hasAdapter ? members : nodes).includes(node))) return undefined;
  return { nodes, members, candidates: possibleVoters(inUse).filter((node) => connected.includes(node)) };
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
  if (catchesUp === true && check.hasTerms && check.targetIndex === undefined) return 'leader';
  return keepsLeader && check.keptLeaderMs < stableMs ? 'stability' : 'done';
}

/** A majority has stalled if it has failed its requests, and has not advanced for the limit while it was able to run. */
export function hasStalled(check: CheckedState): boolean {
  return check.goal !== 'done' && check.hasFailedRequests && check.timer.hasExpired(check.limitMs);
}

/** A check writes to a key of its own, so that it cannot overwrite a lost value before that is read. */
export const progressKey = 'raft-lab-progress';
