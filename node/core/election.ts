/** Leader election (Raft §5.2): election timeout, pre-vote (thesis §9.6), then the real vote. */
import { assert } from './assert.ts';
import { isVoter, members } from './configuration.ts';
import type { VoteRequest } from './messages.ts';
import { Progress } from './progress.ts';
import { becomeFollower, dropReads, resetElectionTimer } from './roles.ts';
import type { Candidate, State } from './state.ts';
import { committedPosition } from './voting.ts';

/** Advances the election timer of a non-leader by one tick. */
export function tickElection(state: State): void {
  state.leaderSilence += 1;
  state.electionElapsed += 1;
  if (state.electionElapsed < state.electionTimeout) return;
  if (mayCampaign(state)) beginPreVote(state);
  // A node that cannot campaign, such as a learner, forgets its leader instead. It then stops forwarding
  // requests to that leader.
  else if (state.leader !== null) becomeFollower(state, state.term, null);
}

function mayCampaign({ rules, configuration, id, incoming }: State): boolean {
  return rules.mayCampaign(configuration, id, incoming?.installing === true);
}

/** Starts a pre-vote: without incrementing its term, this node asks whether it could win an election. */
function beginPreVote(state: State): void {
  dropReads(state);
  state.leader = null;
  state.role = { kind: 'pre-candidate', votes: new Map([[state.id, true]]) };
  resetElectionTimer(state);
  requestVotes(state, true, false);
  countVotes(state, state.role);
}

/** Handles TimeoutNow: the leader is transferring leadership, so campaign immediately (thesis §3.10). */
export function onTimeoutNow(state: State): void {
  if (mayCampaign(state)) beginElection(state, true);
}

/**
 * Starts a real election: increments the term, votes for itself and requests votes.
 * @param transfer whether the election is part of a leadership transfer. Voters then vote even if they were
 * recently in contact with a leader.
 */
function beginElection(state: State, transfer: boolean): void {
  dropReads(state);
  state.leader = null;
  state.term += 1;
  state.votedFor = state.id;
  state.electionsStarted += 1;
  state.role = { kind: 'candidate', votes: new Map() };
  resetElectionTimer(state);
  requestVotes(state, false, transfer);
}

function requestVotes(state: State, pre: boolean, transfer: boolean): void {
  const request: VoteRequest = {
    kind: 'vote-request',
    term: pre ? state.term + 1 : state.term,
    pre,
    last: state.log.last,
    committed: committedPosition(state),
    transfer,
  };
  for (const peer of members(state.configuration)) {
    if (peer === state.id || !isVoter(state.configuration, peer)) continue;
    if (pre) state.outbox.send(peer, request);
    else state.outbox.sendWhenDurable(peer, request);
  }
}

/**
 * Counts the candidate's vote for itself. Like any vote, it counts only once it is on disk (Raft, figure 2).
 */
export function countOwnVote(state: State): void {
  if (state.role.kind !== 'candidate' || state.durability.term !== state.term) return;
  state.role.votes.set(state.id, true);
  countVotes(state, state.role);
}

/** Tallies the votes, and ends the campaign if it is won or lost. */
export function countVotes(state: State, candidate: Candidate): void {
  switch (state.rules.countVotes(state.configuration, (voter) => candidate.votes.get(voter))) {
    case 'won':
      if (candidate.kind === 'pre-candidate') beginElection(state, false);
      else becomeLeader(state);
      return;
    case 'lost':
      becomeFollower(state, state.term, null);
      return;
    case 'pending':
      return;
  }
}

function becomeLeader(state: State): void {
  assert(state.durability.term === state.term, `the leader's own vote in term ${state.term} is persisted`);
  const next = state.log.lastIndex + 1;
  const peers = members(state.configuration).filter((peer) => peer !== state.id);
  state.role = {
    kind: 'leader',
    progress: new Map(peers.map((peer) => [peer, new Progress(next)])),
    round: 0,
    // Send heartbeats on the next tick, so that the peers learn of the new leader.
    heartbeatElapsed: state.timing.heartbeatTicks,
    quorumElapsed: 0,
    readers: [],
    rounds: [],
    roundsBegun: [],
    hasHandedOver: false,
    // The log may contain an uncommitted configuration entry from an earlier leader. Allow no new membership
    // change until this leader's no-op entry is committed.
    lastChange: state.rules.firstChangeAfter(next),
    change: null,
    transfer: null,
  };
  state.leader = state.id;
  // Committing an entry of its own term also commits the entries of earlier terms (Raft §5.4.2, §8).
  state.log.append({ index: next, term: state.term, payload: { kind: 'no-op' } });
}
