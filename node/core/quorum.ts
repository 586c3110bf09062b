/** Majority quorums. A joint configuration needs a majority of both the old and the new voters (Raft §6). */
import type { Configuration } from './configuration.ts';
import { halves } from './configuration.ts';
import type { NodeId } from './ids.ts';

/**
 * Returns the highest value that a quorum of voters has reached, or 0 if there are no voters. For example,
 * match indexes 9, 7 and 4 give 7, the highest index that a majority has stored. The same calculation finds
 * the latest heartbeat round that a quorum has acknowledged.
 */
export function quorumValue(configuration: Configuration, valueOf: (voter: NodeId) => number): number {
  let reached = Infinity;
  for (const voters of halves(configuration)) {
    reached = Math.min(reached, majorityValue(voters.map(valueOf)));
  }
  return reached;
}

/** Returns the highest of the values that a majority of them has reached. */
function majorityValue(values: readonly number[]): number {
  let highest = 0;
  for (const candidate of values) {
    if (candidate <= highest) continue;
    let reached = 0;
    for (const value of values) if (value >= candidate) reached += 1;
    if (reached > values.length / 2) highest = candidate;
  }
  return highest;
}

export type VoteResult = 'won' | 'lost' | 'pending';

/**
 * Returns the result of an election so far. `voteOf` returns undefined for a voter that has not responded.
 */
export function countVotes(
  configuration: Configuration,
  voteOf: (voter: NodeId) => boolean | undefined,
): VoteResult {
  let result: VoteResult = 'won';
  for (const voters of halves(configuration)) {
    const needed = Math.floor(voters.length / 2) + 1;
    const granted = voters.filter((voter) => voteOf(voter) === true).length;
    const refused = voters.filter((voter) => voteOf(voter) === false).length;
    if (refused > voters.length - needed || voters.length === 0) return 'lost';
    if (granted < needed) result = 'pending';
  }
  return result;
}
