/** Judges votes and leaders (Raft §5.2, §5.4.1). */
import type { NodeId } from '../../formats/history/history.ts';
import { listed } from '../words.ts';
import type { BrokenRule, Report, Witness } from './breach.ts';
import { judgeElection, judgeLeader, judgeVote } from './judge-elections.ts';
import { isQuorum } from './quorums.ts';
import type { TracedLeadership, TracedCluster, Vote } from './traced-cluster.ts';

export function lookAtElections(cluster: TracedCluster, report: Report): void {
  const { votes, leaderships } = cluster;
  const byTerm = Map.groupBy(votes, ({ term }) => term);
  for (const ofTerm of byTerm.values()) {
    const ownVotes = Map.groupBy(
      ofTerm.filter(({ node, candidate }) => node === candidate),
      ({ node }) => node,
    );
    for (const vote of ofTerm) lookAtVote(vote, ownVotes.get(vote.candidate)?.[0], report);
  }
  const first = new Map<number, TracedLeadership>();
  for (const leadership of leaderships) {
    const { node, term } = leadership;
    const other = first.get(term) ?? leadership;
    first.set(term, other);
    report(judgeLeader(term, node, other.node), leadership, [other, leadership]);
  }
  const unelected = leaderships.flatMap((leadership) => {
    const ofLeader = (byTerm.get(leadership.term) ?? []).filter((vote) => vote.candidate === leadership.node);
    return mistakeIn(leadership, ofLeader, cluster) ?? [];
  });
  // If a node leads without a majority once, forgotten votes are no likely reason for its other elections.
  const certain = unelected.filter(({ broken }) => broken.rule === 'elected-by-quorum');
  for (const { broken, leadership, proof } of certain.length > 0 ? certain : unelected)
    report(broken, leadership, proof);
}

/** @param candidature the candidate's first vote for itself in that term */
function lookAtVote(vote: Vote, candidature: Vote | undefined, report: Report): void {
  const { node, term, candidate, last, event } = vote;
  if (node === candidate || event.line.raft === 'start') return;
  if (candidature === undefined) return;
  report(judgeVote(term, candidate, candidature.last, last), vote, [candidature, vote]);
}

interface Mistake {
  readonly leadership: TracedLeadership;
  readonly broken: BrokenRule;
  readonly proof: readonly Witness[];
}

/** The mistake in an election, if there is one: too few voted, or their votes were on no disk. */
function mistakeIn(
  leadership: TracedLeadership,
  votes: readonly Vote[],
  { restarts }: TracedCluster,
): Mistake | undefined {
  const { node, term, votings } = leadership;
  const voters = new Set(votes.map((vote) => vote.node));
  const candidature = votes.find((vote) => vote.node === node);
  const possible = [...votings, ...(candidature === undefined ? [] : [candidature.voting])];
  const broken = judgeElection(term, possible, (voter) => voters.has(voter));
  if (broken === undefined) return undefined;
  // A node that ended when the election was on may have voted before its disk had that.
  const forgetful = restarts.filter(
    (start) => start.term < term && start.event.timeNs > (candidature?.event.timeNs ?? Infinity),
  );
  const forgot = new Set(forgetful.map((start) => start.node));
  const mayHaveVoted = (voter: NodeId): boolean => voters.has(voter) || forgot.has(voter);
  if (!possible.some((voting) => isQuorum(voting, mayHaveVoted)))
    return { leadership, broken, proof: [...votes, leadership] };
  const says = `led term ${term} with a vote that was on no disk: of those who may have given it, ${listed([...forgot])} found none after a restart`;
  return {
    leadership,
    broken: { rule: 'durable-before-said', says },
    proof: [leadership, ...forgetful],
  };
}
