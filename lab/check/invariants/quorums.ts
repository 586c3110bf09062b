/** Quorums as the rules count them: written apart from any node's own, which they are to judge. */
import type { NodeId } from '../../formats/history/history.ts';

/** Those whose majority elects and commits; in a joint configuration, a majority of each half. */
export interface VoterConfig {
  readonly voters: readonly NodeId[];
  /** The voters that are being left; empty unless the configuration is a joint one. */
  readonly outgoing: readonly NodeId[];
}

/** Whether every quorum of the one meets every quorum of the other: tries all sets of the few voters. */
export function quorumsIntersect(one: VoterConfig, other: VoterConfig): boolean {
  const voters = [...new Set([one, other].flatMap((each) => [...each.voters, ...each.outgoing]))];
  for (let chosen = 0; chosen < 2 ** voters.length; chosen += 1) {
    const isIn = (voter: NodeId): boolean => (chosen & (1 << voters.indexOf(voter))) !== 0;
    if (isQuorum(one, isIn) && isQuorum(other, (voter) => !isIn(voter))) return false;
  }
  return true;
}

/** Whether the nodes for which `isIn` is true are a majority of each half. */
export function isQuorum(configuration: VoterConfig, isIn: (voter: NodeId) => boolean): boolean {
  const { voters: next, outgoing } = configuration;
  return [next, ...(outgoing.length > 0 ? [outgoing] : [])].every(
    (voters) => voters.filter(isIn).length * 2 > voters.length,
  );
}

/** The voters, in words. */
export function toldOf({ voters, outgoing }: VoterConfig): string {
  const next = voters.join(', ');
  return outgoing.length > 0 ? `(${next}) and (${outgoing.join(', ')})` : next;
}

/** The voters for which `isIn` is true, in words. */
export function toldQuorum(voting: VoterConfig, isIn: (voter: NodeId) => boolean): string {
  const names = votersIn(voting, isIn);
  return names.length === 0 ? 'none' : names.join(', ');
}

/** Undefined if `isIn` holds for a quorum of one of these; else the voters of the first, and those in it. */
export function lackingQuorum(votings: readonly VoterConfig[], isIn: (voter: NodeId) => boolean) {
  const [voting] = votings;
  if (voting === undefined || votings.some((one) => isQuorum(one, isIn))) return undefined;
  return { those: votersIn(voting, isIn), voters: toldOf(voting) };
}

function votersIn({ voters, outgoing }: VoterConfig, isIn: (voter: NodeId) => boolean): NodeId[] {
  return [...new Set([...voters, ...outgoing])].filter(isIn);
}
