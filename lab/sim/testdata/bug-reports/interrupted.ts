/**
 * Mutants based on public bug reports in which a lost message or an interrupted operation leaves stale state
 * behind.
 */
import type { Effects, Input, Refusal } from '@raft-lab/node/core/effects.ts';
import type { LogIndex, NodeId, Term } from '@raft-lab/node/core/ids.ts';
import type { Message, Outgoing, RefusalReason } from '@raft-lab/node/core/messages.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions } from '@raft-lab/node/core/state.ts';
import type { Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { heldBy, inEachHalf, majorityOf } from '@raft-lab/node/mutants/quorums.ts';
import {
  overrideRules,
  rewriteOutgoing,
  withCore,
  withMessages,
} from '@raft-lab/node/mutants/interceptors.ts';
import { keyOf } from './key-of.ts';

/** Returns whether only a leader sends this kind of message. */
const isFromLeader = ({ kind }: Message): boolean =>
  kind === 'append' || kind === 'heartbeat' || kind === 'snapshot-chunk';

const sent = ({ send, append }: Effects): readonly Outgoing[] => [...send, ...(append?.then ?? [])];

/**
 * A faulty node that clears its vote, in memory and on disk, whenever it learns who leads the current term.
 */
class ForgetsVoteOnceLed extends Raft {
  /**
   * `requested` is the term of the latest vote request. `cleared` is the term in which this node cleared its
   * vote.
   */
  readonly #terms: { requested: Term; cleared: Term };

  constructor(options: RaftOptions) {
    const terms = { requested: 0, cleared: 0 };
    const { mayVote } = options.rules;
    super({
      ...options,
      rules: {
        ...options.rules,
        mayVote: (votedFor, candidate) => {
          const may = mayVote(terms.requested === terms.cleared ? null : votedFor, candidate);
          // Keep a newly granted vote. It is cleared again when the next message from a leader arrives.
          if (may) terms.cleared = 0;
          return may;
        },
      },
    });
    this.#terms = terms;
  }

  override step(input: Input, nowMs?: number): void {
    const message = input.kind === 'message' ? input.message : null;
    if (message?.kind === 'vote-request') this.#terms.requested = message.term;
    super.step(input, nowMs);
    if (message !== null && isFromLeader(message)) this.#clear(message.term);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const { role, term } = this.status;
    if (role === 'leader') this.#clear(term);
    const { append } = effects;
    if (append?.hardState?.term !== this.#terms.cleared) return effects;
    return { ...effects, append: { ...append, hardState: { ...append.hardState, votedFor: null } } };
  }

  #clear(term: Term): void {
    this.#terms.cleared = Math.max(this.#terms.cleared, term);
  }
}

/**
 * A faulty node that does not lower its last log index when its log is truncated. The node uses the outdated
 * index when it requests or grants votes.
 */
class KeepsLastIndex extends Raft {
  readonly #kept: { last: LogIndex };

  constructor(options: RaftOptions) {
    const kept = { last: 0 };
    const { isUpToDate } = options.rules;
    super({
      ...options,
      rules: {
        ...options.rules,
        isUpToDate: (candidate, { term, index }) =>
          isUpToDate(candidate, { term, index: Math.max(index, kept.last) }),
      },
    });
    this.#kept = kept;
    this.#keep();
  }

  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    this.#keep();
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    this.#keep();
    return withMessages(effects, ({ to, message }) => {
      if (message.kind !== 'vote-request') return { to, message };
      return { to, message: { ...message, last: { ...message.last, index: this.#kept.last } } };
    });
  }

  #keep(): void {
    this.#kept.last = Math.max(this.#kept.last, this.status.lastLogIndex);
  }
}

/** A faulty leader that retransmits lost entries only when it also has new entries to send. */
class RetriesWithNewEntriesOnly extends Raft {
  /** The leader's last log index at the time when each peer first reported missing entries. */
  readonly #missedAt = new Map<NodeId, LogIndex>();

  override step(input: Input, nowMs?: number): void {
    if (input.kind !== 'message' || input.message.kind !== 'heartbeat-ack') {
      super.step(input, nowMs);
      return;
    }
    const { from, message } = input;
    const { lastLogIndex } = this.status;
    const missedAt = this.#missedAt.get(from) ?? lastLogIndex;
    const missing = message.missing && lastLogIndex > missedAt;
    if (message.missing && !missing) this.#missedAt.set(from, missedAt);
    else this.#missedAt.delete(from);
    super.step({ ...input, message: { ...message, missing } }, nowMs);
  }
}

/**
 * A faulty follower that tracks durability by log index alone. When new entries replace truncated ones, it
 * treats them as already on disk.
 */
class TakesCutEntriesForWritten extends Raft {
  /** The last log index of each pending write, by sequence number. */
  readonly #writes = new Map<number, LogIndex>();
  #written: LogIndex;
  /** The last entry that this node acknowledged, and the term in which it did. */
  #verified: { readonly term: Term; readonly index: LogIndex } = { term: 0, index: 0 };

  constructor(options: RaftOptions) {
    super(options);
    this.#written = this.status.lastLogIndex;
  }

  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind === 'snapshot-stored') {
      this.#writes.clear();
      this.#written = 0;
    }
    if (input.kind !== 'persisted') return;
    for (const [sequence, last] of this.#writes) {
      if (sequence > input.sequence) continue;
      this.#written = Math.max(this.#written, last);
      this.#writes.delete(sequence);
    }
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    if (effects.append !== null) this.#writes.set(effects.append.sequence, this.status.lastLogIndex);
    const { term, index } = this.#verified;
    const changed = withMessages(effects, ({ to, message }) => {
      if (message.kind !== 'heartbeat-ack' || message.term !== term) return { to, message };
      const matched = Math.max(message.matched, Math.min(index, this.#written));
      return { to, message: { ...message, matched } };
    });
    for (const { message } of sent(effects)) {
      if (message.kind === 'append-ack') this.#verified = { term: message.term, index: message.matched };
    }
    return changed;
  }
}

/**
 * A faulty leader that advances a peer's match index only on append responses, and not on heartbeat
 * responses.
 */
class CommitsByAppendAcksOnly extends Raft {
  /** Peers that have acknowledged entries in this term since their last restart. */
  readonly #known = new Set<NodeId>();

  override step(input: Input, nowMs?: number): void {
    if (this.status.role !== 'leader') this.#known.clear();
    if (input.kind === 'peer-restarted') this.#known.delete(input.peer);
    if (input.kind !== 'message') {
      super.step(input, nowMs);
      return;
    }
    const { from, message } = input;
    if (message.kind === 'append-ack') this.#known.add(from);
    const isIgnored = message.kind === 'heartbeat-ack' && this.#known.has(from);
    super.step(isIgnored ? { ...input, message: { ...message, matched: 0 } } : input, nowMs);
  }
}

/**
 * A faulty leader that never retransmits a snapshot chunk. Until the chunk is acknowledged, it sends the peer
 * only heartbeats.
 */
class WaitsForSnapshotForEver extends Raft {
  /** The last chunk that was sent to each peer. A peer is removed once it has installed the snapshot. */
  readonly #parts = new Map<NodeId, { readonly index: LogIndex; isAcknowledged: boolean }>();

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'message') this.#onMessage(input.from, input.message);
    super.step(input, nowMs);
    if (this.status.role !== 'leader') this.#parts.clear();
  }

  override takeEffects(): Effects {
    return withMessages(super.takeEffects(), (outgoing) => {
      const { to, message } = outgoing;
      const part = this.#parts.get(to);
      if (message.kind === 'append') return part === undefined ? outgoing : null;
      if (message.kind !== 'snapshot-chunk') return outgoing;
      if (part?.isAcknowledged === false) return null;
      this.#parts.set(to, { index: message.base.index, isAcknowledged: false });
      return outgoing;
    });
  }

  #onMessage(from: NodeId, message: Message): void {
    const part = this.#parts.get(from);
    if (part === undefined) return;
    if (message.kind === 'snapshot-ack') part.isAcknowledged = true;
    const isAck = message.kind === 'append-ack' || message.kind === 'heartbeat-ack';
    // The peer has installed the snapshot.
    if (isAck && message.matched >= part.index) this.#parts.delete(from);
  }
}

/**
 * A faulty follower that sticks to the first snapshot that it starts to receive. It ignores chunks of any
 * other snapshot, and chunks from any other leader.
 */
class SticksToFirstSnapshot extends Raft {
  #begun: { readonly leader: NodeId; readonly index: LogIndex } | null = null;

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'message' && input.message.kind === 'snapshot-chunk') {
      const { from: leader, message } = input;
      const { index } = message.base;
      const begun = this.#begun;
      if (begun !== null && (begun.leader !== leader || begun.index !== index)) return;
      // A chunk from a leader of an earlier term is rejected, so it does not start a snapshot transfer.
      if (message.term >= this.status.term) this.#begun = { leader, index };
    }
    super.step(input, nowMs);
    const isOver = this.#begun !== null && this.status.commitIndex >= this.#begun.index;
    if (isOver || input.kind === 'snapshot-failed') this.#begun = null;
  }
}

/** Base class for leaders that reject some of the commands that they should append. */
abstract class Refuser extends Raft {
  #refused: Refusal[] = [];
  #responses: Outgoing[] = [];

  protected abstract refuses(command: Uint8Array): boolean;

  override step(input: Input, nowMs?: number): void {
    const reason: RefusalReason = 'not-leader';
    const isLeader = this.status.role === 'leader';
    if (isLeader && input.kind === 'propose' && this.refuses(input.command)) {
      this.#refused.push({ request: input.request, reason });
    } else if (
      isLeader &&
      input.kind === 'message' &&
      input.message.kind === 'forward' &&
      this.refuses(input.message.command)
    ) {
      const { incarnation, attempt } = input.message;
      const { term } = this.status;
      const message: Message = { kind: 'forward-refused', term, incarnation, attempt, reason };
      this.#responses.push({ to: input.from, message });
    } else super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const refused = [...effects.refused, ...this.#refused.splice(0)];
    return { ...effects, refused, send: [...effects.send, ...this.#responses.splice(0)] };
  }
}

/**
 * A faulty leader that never clears a leadership transfer if it is deposed before sending TimeoutNow to the
 * target. Once re-elected, it rejects all commands.
 */
class RemembersBrokenOffTransfer extends Refuser {
  readonly #id: NodeId;
  readonly #transferTicks: number;
  #ticksLeft = 0;
  #isTransferring = false;

  constructor(options: RaftOptions) {
    super(options);
    this.#id = options.id;
    this.#transferTicks = options.timing.electionTicksMax;
  }

  protected override refuses(): boolean {
    return this.#isTransferring;
  }

  override step(input: Input, nowMs?: number): void {
    const { role, voters, outgoing } = this.status;
    super.step(input, nowMs);
    if (input.kind === 'tick') this.#ticksLeft = Math.max(0, this.#ticksLeft - 1);
    if (input.kind === 'transfer' && role === 'leader' && input.to !== null && input.to !== this.#id) {
      if ([...voters, ...outgoing].includes(input.to)) this.#ticksLeft = this.#transferTicks;
    }
    this.#notice();
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    if (sent(effects).some(({ message }) => message.kind === 'timeout-now')) this.#ticksLeft = 0;
    this.#notice();
    return effects;
  }

  #notice(): void {
    if (this.#ticksLeft === 0 || this.status.role === 'leader') return;
    this.#ticksLeft = 0;
    this.#isTransferring = true;
  }
}

/**
 * A faulty leader that remembers the idempotency keys of the requests that it rejected, and rejects their
 * retries too.
 */
class RemembersRefusals extends Refuser {
  readonly #refusals = new Set<string>();
  #isFull = false;

  protected override refuses(command: Uint8Array): boolean {
    return this.#refusals.has(keyOf(command) ?? '');
  }

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'storage') this.#isFull = input.full;
    const { role, lastLogIndex } = this.status;
    super.step(input, nowMs);
    if (role !== 'leader' || this.#isFull || this.status.lastLogIndex > lastLogIndex) return;
    if (input.kind === 'propose') this.#remember(input.command);
    else if (input.kind === 'message' && input.message.kind === 'forward') {
      this.#remember(input.message.command);
    }
  }

  #remember(command: Uint8Array): void {
    const key = keyOf(command);
    if (key !== null) this.#refusals.add(key);
  }
}

export const interrupted: Mutations = {
  /**
   * A node clears its vote when it learns who leads the term (camunda/camunda#5356). Suppose that the leader
   * crashes after its first heartbeat, before replicating any entry. The node can then vote for a second
   * candidate in the same term.
   */
  'forgets-vote-once-led': { parts: withCore(ForgetsVoteOnceLed) },
  /**
   * A new leader truncates a node's log, but the node still uses its old last index in elections
   * (microsoft/CCF#519). The node can thus win with an outdated log, and committed entries are lost.
   */
  'campaigns-with-cut-entries': { parts: withCore(KeepsLastIndex) },
  /**
   * A leader retransmits lost entries only when it has new entries to send (etcd-io/etcd#13951). If the last
   * entries before an idle period are lost, the follower stays behind until the next write, and those entries
   * may stay uncommitted until then.
   */
  'retries-with-new-entries-only': { parts: withCore(RetriesWithNewEntriesOnly) },
  /**
   * A leader advances match indexes only on append responses, and not on heartbeat responses
   * (camunda/camunda#8324). If the acknowledgements of the last entry are lost, that entry stays uncommitted
   * until the leader appends another one.
   */
  'commits-by-append-acks-only': { parts: withCore(CommitsByAppendAcksOnly) },
  /**
   * A leader counts itself towards a majority of the new voters, although it is not one of them
   * (RedisLabs/raft#5). The bug shows in a joint configuration that removes the leader, while most new voters
   * are unreachable. Entries then commit without a majority of the new voters.
   */
  'commits-with-itself-as-no-voter': {
    parts: overrideRules(({ id }) => ({
      replicatedIndex: inEachHalf((voters, matchOf) =>
        heldBy(majorityOf(voters), [...new Set([...voters, id])], matchOf),
      ),
    })),
  },
  /**
   * A follower replaces conflicting entries, and reports the new entries as durable before they are written
   * (rabbitmq/ra#637). The cause is that the old entries at the same indexes were durable. If the follower
   * loses power before the write completes, a committed entry is no longer on a majority of the disks.
   */
  'takes-cut-entries-for-written': { parts: withCore(TakesCutEntriesForWritten) },
  /**
   * A leader that has sent a snapshot chunk sends nothing more until it gets a response
   * (dgraph-io/dgraph#2707). If the chunk is lost, or the follower is killed before installing the snapshot,
   * the follower gets no more entries from this leader.
   */
  'waits-for-snapshot-for-ever': { parts: withCore(WaitsForSnapshotForEver) },
  /**
   * A follower that has received part of a snapshot accepts no other snapshot (vesoft-inc/nebula#4019). If
   * the leader changes or takes a new snapshot while sending a large one, the follower never catches up.
   */
  'sticks-to-first-snapshot': { parts: withCore(SticksToFirstSnapshot) },
  /**
   * In a joint configuration, a candidate that belongs only to the old voters does not count its own vote
   * (scylladb/scylladb#10618). The candidate can then fall one vote short. If all other nodes' logs are too
   * old to win, no leader is ever elected.
   */
  'denies-itself-its-vote': {
    parts: overrideRules(({ id, rules }) => ({
      countVotes: (configuration, voteOf) =>
        rules.countVotes(configuration, (voter) =>
          voter === id && !configuration.voters.includes(id) ? undefined : voteOf(voter),
        ),
    })),
  },
  /**
   * A leader that is the only voter does not respond to reads that learners forward (etcd-io/etcd#10589). In
   * a cluster with one voter, every read on a learner fails.
   */
  'ignores-learner-reads-as-only-voter': {
    parts: rewriteOutgoing((outgoing, { status: { voters, outgoing: left } }) => {
      const isAlone = voters.length === 1 && left.length === 0;
      return isAlone && outgoing.message.kind === 'read-index-answer' ? null : outgoing;
    }),
  },
  /**
   * A leader is deposed in the middle of a leadership transfer, and never clears its transfer state
   * (hashicorp/raft#696). When that node is elected again, it rejects all writes.
   */
  'remembers-broken-off-transfer': { parts: withCore(RemembersBrokenOffTransfer) },
  /**
   * A leader caches its rejection of a request, and rejects every retry of that request (apache/ratis#1339).
   * For example, a write with an idempotency key is rejected during a leadership transfer. If the transfer
   * then fails, retrying the write never succeeds.
   */
  'remembers-refusals': { parts: withCore(RemembersRefusals) },
};
