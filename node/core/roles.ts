/** Changes of term and role that several rules lead to. */
import { assert } from './assert.ts';
import type { NodeId, Term } from './ids.ts';
import type { Follower, State, Timing } from './state.ts';

/** Draws a new time-out and begins to count again (Raft §5.2). */
export function resetElectionTimer(state: State): void {
  state.electionElapsed = 0;
  state.electionTimeout = electionTicks(state.timing, state.random());
}

/** The time-out, in ticks, for a number drawn from [0, 1). */
export function electionTicks({ electionTicksMin, electionTicksMax }: Timing, drawn: number): number {
  return electionTicksMin + Math.floor(drawn * (electionTicksMax - electionTicksMin + 1));
}

/** Follows `leader`, or nobody yet, in `term`. */
export function becomeFollower(state: State, term: Term, leader: NodeId | null): Follower {
  assert(term >= state.term, `the term does not go back from ${state.term} to ${term}`);
  assert(
    term > state.term || state.leader === null || leader === null || state.leader === leader,
    `term ${term} has one leader, not both ${state.leader ?? ''} and ${leader ?? ''}`, 'election-safety',
  );
  dropReads(state);
  if (state.role.kind === 'leader' && state.role.change !== null) {
    state.changes.push({ request: state.role.change.request, outcome: 'given-up' });
  }
  const sameTerm = term === state.term;
  if (!sameTerm) {
    state.term = term;
    state.votedFor = null;
  }
  // Entries that were verified against a leader stay so in its term; committed ones, in every term.
  const verified =
    sameTerm && state.role.kind === 'follower' ? Math.max(state.role.verified, state.commit) : state.commit;
  const follower: Follower = { kind: 'follower', verified, owesAck: false };
  state.role = follower;
  state.leader = leader;
  resetElectionTimer(state);
  return follower;
}

/** Refuses the reads that wait for the leader of a term that is over. They can be asked again. */
export function dropReads(state: State): void {
  const dropped = [...state.questions.values()].flat();
  state.questions.clear();
  if (state.role.kind === 'leader') {
    for (const reader of [...state.role.readers, ...state.role.rounds.flatMap((round) => round.readers)]) {
      if (reader.kind === 'local') dropped.push(...reader.requests);
      else
        state.outbox.send(reader.node, {
          kind: 'read-index-refused',
          term: state.term,
          incarnation: reader.incarnation,
          attempt: reader.attempt,
        });
    }
  }
  for (const request of dropped) state.refused.push({ request, reason: 'not-leader' });
}
