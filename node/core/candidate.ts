/** Vote counting at a candidate or pre-candidate (Raft §5.2). */
import { countVotes } from './election.ts';
import type { NodeId } from './ids.ts';
import type { Vote } from './messages.ts';
import type { Candidate, State } from './state.ts';

/** Records a vote. A pre-vote is not binding, so it counts only in the pre-vote phase (thesis §9.6). */
export function onVote(state: State, candidate: Candidate, from: NodeId, { pre, granted, term }: Vote): void {
  if (pre !== (candidate.kind === 'pre-candidate')) return;
  if (pre && granted && term !== state.term + 1) return;
  candidate.votes.set(from, granted);
  countVotes(state, candidate);
}
