/** The messages that a leader got in its term: they have to justify its commits and answers. */
import { isMember } from '@raft-lab/node/core/configuration.ts';
import type { LogIndex, NodeId, Term } from '@raft-lab/node/core/ids.ts';
import type { Message, ReadIndex } from '@raft-lab/node/core/messages.ts';
import type { Timing } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import { judgeCommitOfTerm } from '../../../check/invariants/judge-commits.ts';
import { isQuorum, toldOf, toldQuorum } from '../../../check/invariants/quorums.ts';
import { leadsOn, reconfigures, tellsCommitted, type Turn } from './turn.ts';

export class Leadership {
  readonly term: Term;
  /** The last entry that each peer has acknowledged. */
  readonly acked = new Map<NodeId, LogIndex>();
  /** The latest round of heartbeats that each peer has answered. */
  readonly #ackedRound = new Map<NodeId, number>();
  /** The leader's clock, since it leads. */
  #ticks = 0;
  /** When each peer was heard last. */
  readonly #heardAt = new Map<NodeId, number>();
  /** When the configuration came into force: before, another quorum was enough. */
  #configuredAt = 0;
  /** The latest round that has begun. */
  #round = 0;
  /** For each read by its name, the latest round when it was asked for. */
  readonly #reads = new Map<string, number>();
  /** The leader's writes that are under way: their numbers, and the last entry of the log after each. */
  readonly #writes: { readonly sequence: number; readonly lastIndex: LogIndex }[] = [];
  /** The last entry that the leader has written in this term and has on its disk. */
  #durable: LogIndex = 0;
  /** Whether a peer or the disk has answered since the commit index was last judged. */
  #news = false;

  constructor(term: Term) {
    this.term = term;
  }

  /** Follows the inputs of each turn after the one in which the node was elected. */
  takes({ inputs, before }: Turn): void {
    for (const input of inputs) {
      if (input.kind === 'tick') this.#ticks += 1;
      else if (input.kind === 'message') this.#hears(input.from, input.message, before.status);
      else if (input.kind === 'read') this.#reads.set(`${input.request}`, this.#round);
      // The leader learns anew how much a restarted peer holds.
      else if (input.kind === 'peer-restarted') this.acked.delete(input.peer);
      else if (input.kind === 'persisted') this.#persists(input.sequence);
    }
  }

  judge(turn: Turn, timing: Timing): void {
    const { inputs, effects, made, log } = turn;
    if (reconfigures(turn)) this.#configuredAt = this.#ticks;
    if (effects.append !== null)
      this.#writes.push({ sequence: effects.append.sequence, lastIndex: log.lastIndex });
    if (inputs.some(({ kind }) => kind === 'tick')) this.#hasQuorum(turn, timing);
    this.#sendsHeartbeats(turn);
    if (leadsOn(turn)) {
      this.#commitsOwnTerm(turn);
      if (this.#news || reconfigures(turn)) this.#commitsWhatQuorumHolds(turn);
      this.#news = false;
    }
    for (const request of effects.reads) this.#answersRead(turn, `${request}`);
    for (const { to, message } of made)
      if (message.kind === 'read-index-answer') this.#answersRead(turn, remoteRead(to, message));
  }

  /** Forgets removed members, and their messages. */
  forgetOthers(status: RaftStatus): void {
    for (const peer of this.#heardAt.keys()) {
      if (isMember(status, peer)) continue;
      this.#heardAt.delete(peer);
      this.acked.delete(peer);
      this.#ackedRound.delete(peer);
    }
  }

  #hears(from: NodeId, message: Message, status: RaftStatus): void {
    if (message.kind === 'read-index') {
      const read = remoteRead(from, message);
      // The network may repeat the question; each is answered, the first one first.
      if (!this.#reads.has(read)) this.#reads.set(read, this.#round);
      return;
    }
    const answers =
      message.kind === 'append-ack' ||
      message.kind === 'append-reject' ||
      message.kind === 'heartbeat-ack' ||
      message.kind === 'snapshot-ack';
    if (!answers || message.term !== this.term || !isMember(status, from)) return;
    this.#heardAt.set(from, this.#ticks);
    this.#news = true;
    if ('matched' in message) raise(this.acked, from, message.matched);
    if ('round' in message) raise(this.#ackedRound, from, message.round);
  }

  #persists(sequence: number): void {
    const writes = this.#writes;
    this.#news = true;
    for (let first = writes[0]; first !== undefined && first.sequence <= sequence; first = writes[0]) {
      this.#durable = Math.max(this.#durable, first.lastIndex);
      writes.shift();
    }
  }

  /** A leader looks for its quorum once in the longest time-out, so it may miss one for up to two. */
  #hasQuorum({ node, after: { status }, report }: Turn, timing: Timing): void {
    const patience = 2 * timing.electionTicksMax;
    const isHeard = (voter: NodeId): boolean =>
      voter === node || this.#ticks - Math.max(this.#heardAt.get(voter) ?? 0, this.#configuredAt) <= patience;
    if (isQuorum(status, isHeard)) return;
    report({
      rule: 'leader-has-quorum',
      says: `leads on in term ${this.term} although of ${toldOf(status)} it has heard only ${toldQuorum(status, isHeard)} in the last ${patience} ticks`,
    });
  }

  #sendsHeartbeats({ made, report }: Turn): void {
    for (const { to, message } of made) {
      if (message.kind !== 'heartbeat') continue;
      this.#round = Math.max(this.#round, message.round);
      const acked = this.acked.get(to) ?? 0;
      if (message.commit <= acked) continue;
      report({
        rule: 'commit-as-acknowledged',
        says: `tells ${to} that ${message.commit} is committed, but in this term ${to} has acknowledged no more than ${acked}`,
      });
    }
  }

  /** Counting replicas commits entries of the leader's own term, and all entries before them (Raft, figure 8). */
  #commitsOwnTerm({ before, after, arrival, log, report }: Turn): void {
    const { commitIndex } = after.status;
    // Votes, too, tell a node which entries are committed.
    const tells = arrival !== null && tellsCommitted(arrival.message);
    if (commitIndex === before.status.commitIndex || tells) return;
    report(judgeCommitOfTerm(this.term, { index: commitIndex, term: log.termAt(commitIndex) }));
  }

  /** A leader commits as soon as it can (Raft §5.3; thesis §10.2.1). */
  #commitsWhatQuorumHolds({ node, after: { status }, log, report }: Turn): void {
    const matched = (voter: string): LogIndex =>
      voter === node ? this.#durable : (this.acked.get(voter) ?? 0);
    // The highest index that some voter has, and a quorum with it.
    let held = 0;
    for (const voter of [...status.voters, ...status.outgoing]) {
      const index = matched(voter);
      if (
        index > held &&
        index > status.commitIndex &&
        isQuorum(status, (other) => matched(other) >= index)
      ) {
        held = index;
      }
    }
    if (held === 0 || log.termAt(held) !== this.term) return;
    report({
      rule: 'commits-what-quorum-holds',
      says: `knows that a quorum of ${toldOf(status)} holds the entry ${held}, of its own term, and goes on with ${status.commitIndex} committed`,
    });
  }

  /** A leader confirms each read by a later round of heartbeats, in a term with a commit (thesis §6.4). */
  #answersRead({ node, after: { status }, log, report }: Turn, read: string): void {
    const openRead = this.#reads.get(read);
    // Reads that began before it led were answered by another leader.
    if (openRead === undefined) return;
    this.#reads.delete(read);
    const hasConfirmed = (voter: NodeId): boolean =>
      voter === node || (this.#ackedRound.get(voter) ?? 0) > openRead;
    if (!isQuorum(status, hasConfirmed)) {
      report({
        rule: 'reads-need-round',
        says: `answers a read that was asked for after round ${openRead} of its heartbeats, and of ${toldOf(status)} only ${toldQuorum(status, hasConfirmed)} has answered a later one`,
      });
    }
    if (log.termAt(status.commitIndex) === this.term) return;
    report({
      rule: 'reads-need-own-term',
      says: `answers a read before an entry of its term ${this.term} is committed: ${status.commitIndex} is of term ${log.termAt(status.commitIndex) ?? 'none'}`,
    });
  }
}

function raise(values: Map<NodeId, number>, peer: NodeId, value: number): void {
  values.set(peer, Math.max(values.get(peer) ?? 0, value));
}

/** The name of a read that another node asked for. One of the node's own clients is named by its number. */
function remoteRead(
  from: NodeId,
  { incarnation, attempt }: Pick<ReadIndex, 'incarnation' | 'attempt'>,
): string {
  return `${from} ${incarnation} ${attempt}`;
}
