/** Checks that the responses which a leader received in its term justify its commits and the reads that it serves. */
import { isMember } from '@raft-lab/node/core/configuration.ts';
import type { LogIndex, NodeId, Term } from '@raft-lab/node/core/ids.ts';
import type { Message, ReadIndex } from '@raft-lab/node/core/messages.ts';
import type { Timing } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import {
  checkReadAfterOwnCommit,
  checkReadConfirmsLeadership,
} from '../../../check/invariants/rules/client-responses.ts';
import {
  checkCommitAdvances,
  checkCommitInOwnTerm,
  checkHeartbeatCommit,
} from '../../../check/invariants/rules/commits.ts';
import { checkLeaderHasQuorum } from '../../../check/invariants/rules/elections.ts';
import { carriesCommittedEntry, changesConfiguration, remainsLeader, type Turn } from './turn.ts';

export class LeaderChecker {
  readonly term: Term;
  readonly matchIndexes = new Map<NodeId, LogIndex>();
  /** The latest heartbeat round that each peer has acknowledged. */
  readonly #ackedRounds = new Map<NodeId, number>();
  /** Ticks since the election. */
  #ticks = 0;
  /** The tick of the last response from each peer. */
  readonly #lastResponseTicks = new Map<NodeId, number>();
  /** The tick at which the configuration became active. Until then, a different quorum was sufficient. */
  #configTick = 0;
  /** The latest heartbeat round that the leader has started. */
  #round = 0;
  /** For each pending read, the value of `#round` when it arrived. */
  readonly #readRounds = new Map<string, number>();
  /** The disk writes in progress, each with the last log index after it. */
  readonly #writes: { readonly sequence: number; readonly lastIndex: LogIndex }[] = [];
  /** The last index that the leader has written and persisted in this term. */
  #durableIndex: LogIndex = 0;
  /** Whether a response arrived or a write completed since the commit index was last checked. */
  #hasProgress = false;

  constructor(term: Term) {
    this.term = term;
  }

  /** Records the inputs of a turn. Not called for the turn in which the node is elected. */
  update({ inputs, before }: Turn): void {
    for (const input of inputs) {
      if (input.kind === 'tick') this.#ticks += 1;
      else if (input.kind === 'message') this.#onMessage(input.from, input.message, before.status);
      else if (input.kind === 'read') this.#readRounds.set(`${input.request}`, this.#round);
      // The leader must find the match index of a restarted peer again.
      else if (input.kind === 'peer-restarted') this.matchIndexes.delete(input.peer);
      else if (input.kind === 'persisted') this.#onPersisted(input.sequence);
    }
  }

  check(turn: Turn, timing: Timing): void {
    const { inputs, effects, outgoing, log } = turn;
    if (changesConfiguration(turn)) this.#configTick = this.#ticks;
    if (effects.append !== null)
      this.#writes.push({ sequence: effects.append.sequence, lastIndex: log.lastIndex });
    if (inputs.some(({ kind }) => kind === 'tick')) this.#checkQuorum(turn, timing);
    this.#checkHeartbeats(turn);
    if (remainsLeader(turn)) {
      this.#checkCommitTerm(turn);
      if (this.#hasProgress || changesConfiguration(turn)) this.#checkCommitProgress(turn);
      this.#hasProgress = false;
    }
    for (const request of effects.reads) this.#checkRead(turn, `${request}`);
    for (const { to, message } of outgoing)
      if (message.kind === 'read-index-answer') this.#checkRead(turn, remoteReadKey(to, message));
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
      // The network may duplicate the request. The first response belongs to the first copy.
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
    if ('matched' in message) raise(this.matchIndexes, from, message.matched);
    if ('round' in message) raise(this.#ackedRounds, from, message.round);
  }

  #onPersisted(sequence: number): void {
    const writes = this.#writes;
    this.#hasProgress = true;
    for (let first = writes[0]; first !== undefined && first.sequence <= sequence; first = writes[0]) {
      this.#durableIndex = Math.max(this.#durableIndex, first.lastIndex);
      writes.shift();
    }
  }

  /** A leader checks its quorum once per maximum election timeout, so it may take two of them to notice the loss. */
  #checkQuorum({ node, after: { status }, report }: Turn, timing: Timing): void {
    const windowTicks = 2 * timing.electionTicksMax;
    const hasResponded = (voter: NodeId): boolean =>
      voter === node ||
      this.#ticks - Math.max(this.#lastResponseTicks.get(voter) ?? 0, this.#configTick) <= windowTicks;
    report(checkLeaderHasQuorum(node, { term: this.term, voterConfig: status, windowTicks, hasResponded }));
  }

  #checkHeartbeats({ node, outgoing, report }: Turn): void {
    for (const { to, message } of outgoing) {
      if (message.kind !== 'heartbeat') continue;
      this.#round = Math.max(this.#round, message.round);
      const matchIndex = this.matchIndexes.get(to) ?? 0;
      report(checkHeartbeatCommit(node, { follower: to, commitIndex: message.commit, matchIndex }));
    }
  }

  #checkCommitTerm({ node, before, after, arrival, log, report }: Turn): void {
    const { commitIndex } = after.status;
    // A commit index that was learned from a vote does not come from counting replicas.
    const mayBeLearned = arrival !== null && carriesCommittedEntry(arrival.message);
    if (commitIndex === before.status.commitIndex || mayBeLearned) return;
    report(checkCommitInOwnTerm(node, this.term, { index: commitIndex, term: log.termAt(commitIndex) }));
  }

  #checkCommitProgress({ node, after: { status }, log, report }: Turn): void {
    const matchIndexOf = (voter: NodeId): LogIndex =>
      voter === node ? this.#durableIndex : (this.matchIndexes.get(voter) ?? 0);
    const { commitIndex } = status;
    report(
      checkCommitAdvances(node, { term: this.term, commitIndex, voterConfig: status, log, matchIndexOf }),
    );
  }

  #checkRead({ node, after: { status }, log, report }: Turn, read: string): void {
    const arrivalRound = this.#readRounds.get(read);
    // A read that arrived before this node was elected was confirmed by another leader.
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

/** Returns the key of a ReadIndex request from another node. The key of a local read is its request number. */
function remoteReadKey(
  from: NodeId,
  { incarnation, attempt }: Pick<ReadIndex, 'incarnation' | 'attempt'>,
): string {
  return `${from} ${incarnation} ${attempt}`;
}
