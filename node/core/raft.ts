/**
 * A Raft node as a pure state machine: `step` takes an input, and `takeEffects` returns the resulting
 * actions. It has no clock, random source, I/O or asynchronous code of its own, so the same inputs produce
 * the same effects in a real process and in the simulator.
 */
import { assert } from './assert.ts';
import { commitTo, maybeCommit } from './commit.ts';
import type { Effects, Input } from './effects.ts';
import { countOwnVote, tickElection } from './election.ts';
import type { Snapshot } from './entry.ts';
import { acknowledge } from './follower.ts';
import type { LogIndex } from './ids.ts';
import { tickLeader } from './leader.ts';
import { advanceMembership, onChange, onTransfer, tickMembership } from './membership.ts';
import type { Outgoing } from './messages.ts';
import { propose } from './proposals.ts';
import { startReads, onReadIndexRefused } from './reads.ts';
import { receive } from './receive.ts';
import { resetElectionTimer } from './roles.ts';
import { replicate } from './sending.ts';
import { onSnapshotStored, onSnapshotTaken } from './snapshots.ts';
import type { RaftOptions, State } from './state.ts';
import { createState } from './state.ts';
import type { RaftStatus } from './status.ts';
import { statusOf } from './status.ts';
import { takeWrites } from './writes.ts';

export class Raft {
  /** A subclass that changes the behaviour of the node, such as a mutant or a variant, may use the state. */
  protected readonly state: State;

  constructor(options: RaftOptions) {
    this.state = createState(options);
    resetElectionTimer(this.state);
    commitTo(this.state, options.recovered.hardState.commit);
  }

  /** The node's current status. Its term is the persisted term, which can lag behind the in-memory term. */
  get status(): RaftStatus {
    return statusOf(this.state);
  }

  /** Index of the latest saved snapshot, even if the log on disk does not refer to that snapshot yet. */
  get latestSnapshotIndex(): LogIndex {
    return this.state.snapshot?.base.index ?? 0;
  }

  /**
   * The last index, term and configuration to store in a snapshot of the applied state. Read this right after
   * the effects have been performed, when the state machine has applied all committed entries.
   */
  get snapshotPoint(): Omit<Snapshot, 'data'> {
    const { applied, log, configuration } = this.state;
    const term = log.termAt(applied);
    assert(term !== undefined, `the applied index (${applied}) is in the log or is its base`);
    return { base: { index: applied, term }, configuration };
  }

  /**
   * Processes one input. Its effects accumulate until `takeEffects` is called.
   * @param nowMs the time of the input on a monotonic clock. Needed only for leases.
   */
  step(input: Input, nowMs = 0): void {
    const state = this.state;
    const { role } = state;
    state.nowMs = Math.max(state.nowMs, nowMs);
    switch (input.kind) {
      case 'tick':
        if (role.kind === 'leader') {
          tickMembership(state, role);
          tickLeader(state, role, input.missed);
        } else tickElection(state);
        return;
      case 'message':
        receive(state, input.from, input.message);
        return;
      case 'undelivered':
        onUndelivered(state, input.outgoing);
        return;
      case 'peer-restarted':
        if (role.kind === 'leader') role.progress.get(input.peer)?.restarted(state.log.lastIndex + 1);
        return;
      case 'propose':
        propose(state, input.request, input.command);
        return;
      case 'read':
        state.newReads.push(input.request);
        return;
      case 'persisted':
        state.durability.persisted(input.sequence);
        if (role.kind === 'leader') maybeCommit(state, role);
        else countOwnVote(state);
        return;
      case 'snapshot-taken':
        onSnapshotTaken(state, input.snapshot);
        return;
      case 'snapshot-stored':
        onSnapshotStored(state, input.snapshot);
        return;
      case 'snapshot-failed':
        state.incoming = null;
        return;
      case 'change':
        onChange(state, input);
        return;
      case 'transfer':
        onTransfer(state, input.to);
        return;
      case 'storage':
        state.storageFull = input.full;
        return;
    }
  }

  /** Returns the effects of all inputs since the previous call, as one batch. */
  takeEffects(): Effects {
    const state = this.state;
    if (state.role.kind === 'leader') advanceMembership(state, state.role);
    startReads(state);
    if (state.role.kind === 'leader') replicate(state, state.role);
    if (state.role.kind === 'follower') acknowledge(state, state.role);
    const { append, send } = takeWrites(state);
    const apply = state.log.slice(state.applied + 1, state.commit, Infinity);
    state.applied = state.commit;
    const { readable: reads, refused, changes, install, restore, snapshotWanted } = state;
    state.readable = [];
    state.refused = [];
    state.changes = [];
    state.install = null;
    state.restore = null;
    state.snapshotWanted = false;
    return { send, append, install, restore, snapshotWanted, apply, reads, refused, changes };
  }
}

/**
 * Handles a message that the transport could not send. If the message was sent on behalf of a client request,
 * the request is refused, which allows a retry. Raft retransmits all other messages by itself.
 */
function onUndelivered(state: State, { message }: Outgoing): void {
  if (message.kind === 'forward') state.refused.push({ request: message.attempt, reason: 'not-leader' });
  else if (message.kind === 'read-index') {
    onReadIndexRefused(state, { ...message, kind: 'read-index-refused' });
  }
}
