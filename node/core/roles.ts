/** The term and role transitions that several modules share. */
import { assert } from './assert.ts';
import type { NodeId, Term } from './ids.ts';
import type { Follower, State, Timing } from './state.ts';

/** Restarts the election timer with a new randomized election timeout (Raft §5.2). */
export function resetElectionTimer(state: State): void {
  state.electionElapsed = 0;
  state.electionTimeout = electionTicks(state.timing, state.random());
}

/** Maps a random number in [0, 1) to an election timeout in ticks. */
export function electionTicks({ electionTicksMin, electionTicksMax }: Timing, random: number): number {
  return electionTicksMin + Math.floor(random * (electionTicksMax - electionTicksMin + 1));
}

/** Becomes a follower in `term`. `leader` is null if the leader is not known yet. */
export function becomeFollower(state: State, term: Term, leader: NodeId | null): Follower {
  assert(term >= state.term, `the term never decreases (from ${state.term} to ${term})`);
  assert(
    term > state.term || state.leader === null || leader === null || state.leader === leader,
    `term ${term} has one leader, not both ${state.leader ?? ''} and ${leader ?? ''}`,
    'election-safety',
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
  // `verified` is the index up to which this log is known to match the leader's. A new term has a new leader,
  // so only the committed entries are then known to match.
  const verified =
    sameTerm && state.role.kind === 'follower' ? Math.max(state.role.verified, state.commit) : state.commit;
  const follower: Follower = { kind: 'follower', verified, owesAck: false };
  state.role = follower;
  state.leader = leader;
  resetElectionTimer(state);
  return follower;
}

/**
 * Refuses all reads that are still waiting for a read index, because the leader is changing. They can be
 * retried.
 */
export function dropReads(state: State): void {
  const dropped = [...state.pendingReadIndexes.values()].flat();
  state.pendingReadIndexes.clear();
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
