/** Decides whether a node broke a rule of terms, votes and leaders (Raft §5.1, §5.2, §5.4.1). */
import type { NodeId } from '../../formats/history/history.ts';
import { listed } from '../words.ts';
import { inWords, type Ruling } from './breach.ts';
import { lackingQuorum, type VoterConfig } from './quorums.ts';
import { isUpToDate, type Position } from './term-log.ts';

/** A node is in `term`, and was in the term `before`. */
export function judgeTerm(term: number, before: number, isRestarted: boolean): Ruling {
  if (term >= before) return undefined;
  return isRestarted
    ? { rule: 'term-remembered', says: `was in term ${before}, and found term ${term} after a restart` }
    : { rule: 'terms-grow', says: `went back from term ${before} to term ${term}` };
}

/** A node has a vote in a term in which it gave another one before. Null stands for no vote. */
export function judgeSecondVote(
  term: number,
  vote: NodeId | null,
  before: NodeId | null | undefined,
  isRestarted: boolean,
): Ruling {
  if (before === null || before === undefined || vote === before) return undefined;
  if (!isRestarted) {
    const says = `voted for ${before} in term ${term}, and then for ${vote ?? 'nobody'}`;
    return { rule: 'one-vote-a-term', says };
  }
  const then = vote === null ? 'found no vote' : `voted for ${vote}`;
  const says = `had voted for ${before} in term ${term}, and ${then} after a restart`;
  return { rule: 'votes-remembered', says };
}

/**
 * @param last the last entry of the candidate's log
 * @param own that of the voter's, or an earlier one if no later one is known
 */
export function judgeVote(term: number, candidate: NodeId, last: Position, own: Position): Ruling {
  if (isUpToDate(last, own)) return undefined;
  return {
    rule: 'votes-for-newer-logs',
    says: `voted for ${candidate} in term ${term}: its own log ended with ${inWords(own)}, that of ${candidate} with ${inWords(last)}`,
  };
}

/**
 * @param votings the leader went by one of these, most likely by the first; without any, nothing is judged
 * @param hasVoted whether a voter has given the leader its vote in this term
 */
export function judgeElection(
  term: number,
  votings: readonly VoterConfig[],
  hasVoted: (voter: NodeId) => boolean,
): Ruling {
  const lacking = lackingQuorum(votings, hasVoted);
  if (lacking === undefined) return undefined;
  const { those, voters } = lacking;
  const votes = those.length === 0 ? 'no vote' : `no votes but those of ${listed(those)}`;
  return { rule: 'elected-by-quorum', says: `led term ${term} with ${votes}; the voters were ${voters}` };
}

/** @param first the first node that was seen to lead this term */
export function judgeLeader(term: number, node: NodeId, first: NodeId): Ruling {
  if (node === first) return undefined;
  return { rule: 'one-leader-a-term', says: `led term ${term}, which ${first} led, too` };
}
