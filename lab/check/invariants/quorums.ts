/** Quorum arithmetic for the invariants. It shares no code with the nodes under test. */
import { isCommitQuorum, type CommitRule } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { listed } from '../format.ts';

/** The voters that form quorums. A joint configuration needs a majority of both the old and the new voters. */
export interface VoterConfig {
  readonly voters: readonly NodeId[];
  /** The old voters of a joint configuration. Empty otherwise. */
  readonly outgoing: readonly NodeId[];
}

/**
 * Returns whether every quorum of `one` overlaps every quorum of `other`. Tries all subsets of the voters,
 * since clusters are small.
 */
export function quorumsIntersect(one: VoterConfig, other: VoterConfig): boolean {
  const voters = [...new Set([one, other].flatMap((each) => [...each.voters, ...each.outgoing]))];
  for (let chosen = 0; chosen < 2 ** voters.length; chosen += 1) {
    const isIn = (voter: NodeId): boolean => (chosen & (1 << voters.indexOf(voter))) !== 0;
    if (isQuorum(one, isIn) && isQuorum(other, (voter) => !isIn(voter))) return false;
  }
  return true;
}

/** Returns whether the nodes for which `isIn` is true form a quorum. */
export function isQuorum(configuration: VoterConfig, isIn: (voter: NodeId) => boolean): boolean {
  const { voters, outgoing } = configuration;
  return isMajority(voters, isIn) && (outgoing.length === 0 || isMajority(outgoing, isIn));
}

/** Returns whether the nodes for which `isIn` is true may commit an entry. */
export function mayCommit(
  { voters, outgoing }: VoterConfig,
  isIn: (voter: NodeId) => boolean,
  rule: CommitRule,
): boolean {
  const isEnough = (some: readonly NodeId[]): boolean =>
    isCommitQuorum(countOf(some, isIn), some.length, rule);
  return isEnough(voters) && (outgoing.length === 0 || isEnough(outgoing));
}

function isMajority(voters: readonly NodeId[], isIn: (voter: NodeId) => boolean): boolean {
  return countOf(voters, isIn) * 2 > voters.length;
}

function countOf(voters: readonly NodeId[], isIn: (voter: NodeId) => boolean): number {
  let count = 0;
  for (const voter of voters) if (isIn(voter)) count += 1;
  return count;
}

export function hasSameVoters(one: VoterConfig, other: VoterConfig): boolean {
  return hasSameNodes(one.voters, other.voters) && hasSameNodes(one.outgoing, other.outgoing);
}

function hasSameNodes(some: readonly NodeId[], others: readonly NodeId[]): boolean {
  return some.length === others.length && some.every((node) => others.includes(node));
}

/** Returns "n1, n2, n3", or "joint (old: n1, n2; new: n2, n3)" for a joint configuration. */
export function describeVoters({ voters, outgoing }: VoterConfig): string {
  const incoming = voters.join(', ');
  return outgoing.length > 0 ? `joint (old: ${outgoing.join(', ')}; new: ${incoming})` : incoming;
}

/**
 * Checks whether the counted nodes form a quorum in any of the configurations. If they do, or if `configs` is
 * empty, returns undefined. Otherwise returns two texts for an error message: the voters of the first
 * configuration, and the voters that were counted ("only n1", "no voter").
 */
export function missingQuorum(
  configs: readonly VoterConfig[],
  isCounted: (voter: NodeId) => boolean,
): { readonly counted: string; readonly voters: string } | undefined {
  const [first] = configs;
  if (first === undefined || configs.some((config) => isQuorum(config, isCounted))) return undefined;
  const counted = [...new Set([...first.voters, ...first.outgoing])].filter(isCounted);
  return {
    counted: counted.length === 0 ? 'no voter' : `only ${listed(counted)}`,
    voters: describeVoters(first),
  };
}
