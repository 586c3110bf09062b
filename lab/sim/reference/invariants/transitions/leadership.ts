/**
 * Checks that a leader commits entries and serves reads only after it has received the necessary responses in
 * its current term.
 */
import { isMember } from '@raft-lab/node/core/configuration.ts';
import type { RequestId } from '@raft-lab/node/core/effects.ts';
import type { LogIndex, NodeId, Term } from '@raft-lab/node/core/ids.ts';
import type { Message, ReadIndex } from '@raft-lab/node/core/messages.ts';
import type { Timing } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import {
  checkReadAfterOwnCommit,
  checkReadConfirmsLeadership,
} from '../../../../check/invariants/rules/client-responses.ts';
import {
  checkCommitAdvances,
  checkCommitInOwnTerm,
  checkHeartbeatCommit,
} from '../../../../check/invariants/rules/commits.ts';
import { checkLeaderHasQuorum } from '../../../../check/invariants/rules/elections.ts';
import { carriesCommittedEntry, changesConfiguration, remainsLeader, type Transition } from './transition.ts';

export class LeaderChecker {
  readonly term: Term;
  readonly matchIndexes = new Map<NodeId, LogIndex>();
  /** The latest heartbeat round that each peer has acknowledged. */
  readonly #ackedRounds = new Map<NodeId, number>();
  /** Ticks since the election. */
  #ticks = 0;
  /** The tick of the last response from each peer. */
  readonly #lastResponseTicks = new Map<NodeId, number>();
  /**
   * The tick at which the current configuration took effect. A voter's silence is measured from this tick at
   * the earliest, because the leader may not have needed that voter's responses before.
   */
  #configTick = 0;
  /** The latest heartbeat round that the leader has started. */
  #round = 0;
  /**
   * Maps each read in progress to the heartbeat round that was current when the read arrived. The leader must
   * confirm its leadership in a later round before it serves the read.
   */
  readonly #readRounds = new Map<RequestId | string, number>();
  /**
   * The disk writes in progress. `lastIndex` is the last log index that will be durable once the write
   * completes.
   */
  readonly #writes: { readonly sequence: number; readonly lastIndex: LogIndex }[] = [];
  /** The highest log index that the leader has persisted during this term. */
  #durableIndex: LogIndex = 0;
  /** Whether a response arrived or a write completed since the commit index was last checked. */
  #hasProgress = false;

  constructor(term: Term) {
    this.term = term;
  }

  /**
   * Records the ticks, responses and reads that the leader has just processed. This method is not called for
   * the batch of inputs in which the node won its election.
   */
  update({ inputs, before }: Transition): void {
    for (const input of inputs) {
      if (input.kind === 'tick') this.#ticks += 1;
      else if (input.kind === 'message') this.#onMessage(input.from, input.message, before.status);
      else if (input.kind === 'read') this.#readRounds.set(input.request, this.#round);
      // A leader forgets the match index of a peer that has restarted, and has to learn it again.
      else if (input.kind === 'peer-restarted') this.matchIndexes.delete(input.peer);
      else if (input.kind === 'persisted') this.#onPersisted(input.sequence);
    }
  }

  check(transition: Transition, timing: Timing): void {
    const { inputs, effects, outgoing, log } = transition;
    if (changesConfiguration(transition)) this.#configTick = this.#ticks;
    if (effects.append !== null)
      this.#writes.push({ sequence: effects.append.sequence, lastIndex: log.lastIndex });
    if (inputs.some(({ kind }) => kind === 'tick')) this.#checkQuorum(transition, timing);
    this.#checkHeartbeats(transition);
    if (remainsLeader(transition)) {
      this.#checkCommitTerm(transition);
      if (this.#hasProgress || changesConfiguration(transition)) this.#checkCommitProgress(transition);
      this.#hasProgress = false;
    }
    for (const request of effects.reads) this.#checkRead(transition, request);
    for (const { to, message } of outgoing)
      if (message.kind === 'read-index-answer') this.#checkRead(transition, remoteReadKey(to, message));
  }

  forgetRemovedPeers(status: RaftStatus): void {
    for (const peer of this.#lastResponseTicks.keys()) {
      if (isMember(status, peer)) continue;
      this.#lastResponseTicks.delete(peer);
      this.matchIndexes.delete(peer);
      this.#ackedRounds.delete(peer);
    }
  }

  #onMessage(from: NodeId, message: Message, status: RaftStatus): void {
    if (message.kind === 'read-index') {
      const read = remoteReadKey(from, message);
      // The network may duplicate the ReadIndex request. Record the heartbeat round only for the first copy,
      // because the leader responds to that copy first.
      if (!this.#readRounds.has(read)) this.#readRounds.set(read, this.#round);
      return;
    }
    const isResponse =
      message.kind === 'append-ack' ||
      message.kind === 'append-reject' ||
      message.kind === 'heartbeat-ack' ||
      message.kind === 'snapshot-ack';
    if (!isResponse || message.term !== this.term || !isMember(status, from)) return;
    this.#lastResponseTicks.set(from, this.#ticks);
    this.#hasProgress = true;
    if (message.kind === 'append-ack' || message.kind === 'heartbeat-ack')
      raise(this.matchIndexes, from, message.matched);
    // A hint that points beyond the rejected append reports entries that the follower has committed.
    if (message.kind === 'append-reject' && message.hint.index > message.rejected)
      raise(this.matchIndexes, from, message.hint.index);
    if (message.kind === 'heartbeat-ack') raise(this.#ackedRounds, from, message.round);
  }

  #onPersisted(sequence: number): void {
    const writes = this.#writes;
    this.#hasProgress = true;
    for (let first = writes[0]; first !== undefined && first.sequence <= sequence; first = writes[0]) {
      this.#durableIndex = Math.max(this.#durableIndex, first.lastIndex);
      writes.shift();
    }
  }

  /**
   * Checks that a leader steps down after losing contact with a quorum. The leader is allowed two maximum
   * election timeouts for this, because it checks for a quorum only once per timeout.
   */
  #checkQuorum({ node, after: { status }, report }: Transition, timing: Timing): void {
    const windowTicks = 2 * timing.electionTicksMax;
    const hasResponded = (voter: NodeId): boolean =>
      voter === node ||
      this.#ticks - Math.max(this.#lastResponseTicks.get(voter) ?? 0, this.#configTick) <= windowTicks;
    report(checkLeaderHasQuorum(node, { term: this.term, voterConfig: status, windowTicks, hasResponded }));
  }

  #checkHeartbeats({ node, outgoing, report }: Transition): void {
    for (const { to, message } of outgoing) {
      if (message.kind !== 'heartbeat') continue;
      this.#round = Math.max(this.#round, message.round);
      const matchIndex = this.matchIndexes.get(to) ?? 0;
      report(checkHeartbeatCommit(node, { follower: to, commitIndex: message.commit, matchIndex }));
    }
  }

  #checkCommitTerm({ node, before, after, arrival, log, report }: Transition): void {
    const { commitIndex } = after.status;
    // A leader can also learn a higher commit index from a vote or a vote request. The rule that a leader
    // commits only entries of its own term does not apply then, because the leader did not count replicas.
    const mayBeLearned = arrival !== null && carriesCommittedEntry(arrival.message);
    if (commitIndex === before.status.commitIndex || mayBeLearned) return;
    report(checkCommitInOwnTerm(node, this.term, { index: commitIndex, term: log.termAt(commitIndex) }));
  }

  #checkCommitProgress({ node, after: { status }, log, report }: Transition): void {
    const matchIndexOf = (voter: NodeId): LogIndex =>
      voter === node ? this.#durableIndex : (this.matchIndexes.get(voter) ?? 0);
    const { commitIndex } = status;
    report(
      checkCommitAdvances(node, { term: this.term, commitIndex, voterConfig: status, log, matchIndexOf }),
    );
  }

  #checkRead({ node, after: { status }, log, report }: Transition, read: RequestId | string): void {
    const arrivalRound = this.#readRounds.get(read);
    // Skip a read that arrived before this node was elected. Another leader confirmed that read.
    if (arrivalRound === undefined) return;
    this.#readRounds.delete(read);
    const hasConfirmed = (voter: NodeId): boolean =>
      voter === node || (this.#ackedRounds.get(voter) ?? 0) > arrivalRound;
    report(checkReadConfirmsLeadership(node, { kind: 'heartbeats', voterConfig: status, hasConfirmed }));
    const hasCommittedInTerm = log.termAt(status.commitIndex) === this.term;
    report(checkReadAfterOwnCommit(node, { term: this.term, hasCommittedInTerm }));
  }
}

function raise(values: Map<NodeId, number>, peer: NodeId, value: number): void {
  values.set(peer, Math.max(values.get(peer) ?? 0, value));
}

/**
 * Returns the key in `#readRounds` for a ReadIndex request from another node. Local reads use their request
 * number as the key instead.
 */
function remoteReadKey(
  from: NodeId,
  { incarnation, attempt }: Pick<ReadIndex, 'incarnation' | 'attempt'>,
): string {
  return `${from} ${incarnation} ${attempt}`;
}
