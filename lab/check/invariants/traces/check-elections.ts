/** Compares the votes and leaderships in the traces of all nodes (Raft §5.2, §5.4.1). */
import type { NodeId } from '../../../formats/history/history.ts';
import { raftRules } from '../../rules/rules.ts';
import { isQuorum } from '../quorums.ts';
import { checkPersistedBeforeSent } from '../rules/durability.ts';
import { checkElectionQuorum, checkElectionRestriction, checkOneLeaderPerTerm } from '../rules/elections.ts';
import type { NodeTraceEvent, Violation } from '../violation.ts';
import type { ReportTraceViolation } from './report.ts';
import type { TracedCluster, TracedLeadership, TracedVote } from './traced-cluster.ts';

export function checkElections(cluster: TracedCluster, report: ReportTraceViolation): void {
  const { votes, leaderships } = cluster;
  const votesByTerm = Map.groupBy(votes, ({ term }) => term);
  for (const termVotes of votesByTerm.values()) {
    const selfVotes = Map.groupBy(
      termVotes.filter(({ node, candidate }) => node === candidate),
      ({ node }) => node,
    );
    for (const vote of termVotes) checkVote(vote, selfVotes.get(vote.candidate)?.[0], report);
  }
  const firstByTerm = new Map<number, TracedLeadership>();
  for (const leadership of leaderships) {
    const { node, term } = leadership;
    const first = firstByTerm.get(term) ?? leadership;
    firstByTerm.set(term, first);
    report(checkOneLeaderPerTerm(node, term, first.node), leadership, [first, leadership]);
  }
  const invalid = leaderships.flatMap((leadership) => {
    const received = (votesByTerm.get(leadership.term) ?? []).filter(
      (vote) => vote.candidate === leadership.node,
    );
    return checkElection(leadership, received, cluster) ?? [];
  });
  // An election with too few votes has two explanations: the leader had no quorum, or a vote was lost in a
  // restart. If the first is certain for any election, that bug probably explains them all, so report no lost
  // votes.
  const certain = invalid.filter(({ rule }) => rule === 'elected-by-quorum');
  for (const violation of certain.length > 0 ? certain : invalid)
    report(violation, violation, violation.proof);
}

/**
 * A follower may record the term's leader as its vote, whatever its earlier vote and its log. The nodes share no
 * clock, so such a vote is recognized by the leader having a quorum without any of the faulted votes.
 */
export function withoutVotesForWinners<Found extends Violation>(
  violations: readonly Found[],
  cluster: TracedCluster,
): Found[] {
  const lineOf = ({ rule, proof }: Violation) =>
    raftRules[rule].restrictsVotes === true ? proof?.at(-1)?.event : undefined;
  const faulted = new Set(violations.map(lineOf));
  const votesByTerm = Map.groupBy(cluster.votes, ({ term }) => term);
  for (const [term, votes] of votesByTerm) {
    const leader = cluster.leaderOf(term);
    const [config] = leader?.voterConfigs ?? [];
    const received = votes.filter(({ candidate }) => candidate === leader?.node);
    const hasVoted = (voter: NodeId): boolean => {
      const first = received.find(({ node }) => node === voter);
      return first !== undefined && !faulted.has(first.event);
    };
    if (config !== undefined && isQuorum(config, hasVoted))
      for (const { event } of received) faulted.delete(event);
  }
  return violations.filter((violation) => faulted.has(lineOf(violation)));
}

/**
 * @param candidacy the candidate's first vote for itself in that term. It shows where the candidate's log
 * ended.
 */
function checkVote(vote: TracedVote, candidacy: TracedVote | undefined, report: ReportTraceViolation): void {
  const { node, term, candidate, last: voterLast, event } = vote;
  if (node === candidate || event.line.raft === 'start' || candidacy === undefined) return;
  const decision = { term, candidate, candidateLast: candidacy.last, voterLast, isGranted: true };
  report(checkElectionRestriction(node, decision), vote, [candidacy, vote]);
}

/**
 * Checks that the traces show a quorum of votes for the leader. If they do not, either the leader had no
 * quorum, or a voter did not persist its vote.
 */
function checkElection(
  leadership: TracedLeadership,
  votes: readonly TracedVote[],
  { starts }: TracedCluster,
): (Violation & { readonly term: number; readonly proof: readonly NodeTraceEvent[] }) | undefined {
  const { node, term } = leadership;
  const voters = new Set(votes.map((vote) => vote.node));
  const candidacy = votes.find((vote) => vote.node === node);
  const voterConfigs = [
    ...leadership.voterConfigs,
    ...(candidacy === undefined ? [] : [candidacy.voterConfig]),
  ];
  const noQuorum = checkElectionQuorum(node, { term, voterConfigs, hasVoted: (voter) => voters.has(voter) });
  if (noQuorum === undefined) return undefined;
  // A node that crashed during the election may have sent its vote before persisting it.
  const restarts = starts.filter(
    (start) => start.term < term && start.event.timeNs > (candidacy?.event.timeNs ?? Infinity),
  );
  const restarted = new Set(restarts.map((start) => start.node));
  const mayHaveVoted = (voter: NodeId): boolean => voters.has(voter) || restarted.has(voter);
  if (!voterConfigs.some((config) => isQuorum(config, mayHaveVoted)))
    return { ...noQuorum, term, proof: [...votes, leadership] };
  const lostVote = checkPersistedBeforeSent(node, {
    kind: 'lost-vote',
    term,
    restartedVoters: [...restarted],
  });
  return lostVote && { ...lostVote, term, proof: [leadership, ...restarts] };
}
