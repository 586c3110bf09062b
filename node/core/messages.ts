/** The messages between nodes. Any message may be lost, duplicated, delayed or reordered. */
import type { Configuration } from './configuration.ts';
import type { Entry, Position } from './entry.ts';
import type { LogIndex, NodeId, Term } from './ids.ts';

/**
 * RequestVote. If `pre` is true, this is a pre-vote request, which only checks whether the receiver would
 * vote for the sender in `term` (thesis §9.6).
 */
export interface VoteRequest {
  readonly kind: 'vote-request';
  readonly term: Term;
  readonly pre: boolean;
  readonly last: Position;
  /**
   * The index and term of the candidate's last committed entry. A voter may have a configuration entry
   * without knowing that the entry is committed, and can learn that from this field (etcd#12359).
   */
  readonly committed: Position;
  /** True in a leadership transfer. Voters then vote even if they have a live leader (thesis §3.10). */
  readonly transfer: boolean;
}

/**
 * The RequestVote response. `term` is normally the voter's current term. In a granted pre-vote, it is the
 * future term that the candidate requested.
 */
export interface Vote {
  readonly kind: 'vote';
  readonly term: Term;
  /** The voter's current term. It differs from `term` only in a granted pre-vote. */
  readonly voterTerm: Term;
  readonly pre: boolean;
  readonly granted: boolean;
  readonly committed: Position;
}

/**
 * AppendEntries: `entries` follow the entry at `previous`. An empty append only advances the commit index.
 */
export interface Append {
  readonly kind: 'append';
  readonly term: Term;
  readonly previous: Position;
  readonly entries: readonly Entry[];
  readonly commit: LogIndex;
}

/** Acknowledges that the follower has persisted the leader's entries up to index `matched`. */
export interface AppendAck {
  readonly kind: 'append-ack';
  readonly term: Term;
  readonly matched: LogIndex;
}

/**
 * The response to an append that failed the consistency check. `rejected` is the append's `prevLogIndex`.
 * `hint` is the last entry at which the two logs could still match.
 */
export interface AppendReject {
  readonly kind: 'append-reject';
  readonly term: Term;
  readonly rejected: LogIndex;
  readonly hint: Position;
}

/**
 * The leader's periodic heartbeat. By acknowledging it, a follower confirms that the sender was still its
 * leader when the heartbeat arrived.
 */
export interface Heartbeat {
  readonly kind: 'heartbeat';
  readonly term: Term;
  /**
   * The sequence number of this heartbeat broadcast within the term. It keeps the leader from using an old
   * acknowledgement to confirm its leadership for a newer read.
   */
  readonly round: number;
  readonly commit: LogIndex;
  /**
   * The index and term of the last entry sent to the receiver so far, from which the receiver can detect lost
   * appends. `sent.term` is 0 if the leader has compacted that entry.
   */
  readonly sent: Position;
}

export interface HeartbeatAck {
  readonly kind: 'heartbeat-ack';
  readonly term: Term;
  readonly round: number;
  /**
   * The index up to which the follower has persisted the leader's entries. `AppendAck` carries the same
   * index, but that message can be lost.
   */
  readonly matched: LogIndex;
  /** True if the follower did not receive some entries that the leader has already sent. */
  readonly missing: boolean;
}

/** InstallSnapshot: one chunk of a snapshot, for a follower whose next entry has been compacted (Raft §7). */
export interface SnapshotChunk {
  readonly kind: 'snapshot-chunk';
  readonly term: Term;
  readonly base: Position;
  readonly configuration: Configuration;
  /** Byte offset of `data` in the snapshot. */
  readonly offset: number;
  readonly data: Uint8Array;
  /** Whether this is the last chunk. */
  readonly isLast: boolean;
}

/** Acknowledges the first `stored` bytes of the snapshot at `index`. */
export interface SnapshotAck {
  readonly kind: 'snapshot-ack';
  readonly term: Term;
  readonly index: LogIndex;
  readonly stored: number;
}

/** Tells the target of a leadership transfer to start an election immediately (thesis §3.10). */
export interface TimeoutNow {
  readonly kind: 'timeout-now';
  readonly term: Term;
}

/** Tells the leader of an older term that a newer term exists. */
export interface Stale {
  readonly kind: 'stale';
  readonly term: Term;
}

interface Attempt {
  readonly term: Term;
  /** `incarnation` and `attempt` together identify the request uniquely. */
  readonly incarnation: number;
  readonly attempt: number;
}

/** A client command that a follower forwards to the leader. */
export interface Forward extends Attempt {
  readonly kind: 'forward';
  readonly command: Uint8Array;
}

/** The response to a `Forward` whose command the receiver did not append and never will. */
export interface ForwardRefused extends Attempt {
  readonly kind: 'forward-refused';
  readonly reason: RefusalReason;
}

/** Requests a read index from the leader (thesis §6.4). One request covers a whole batch of client reads. */
export interface ReadIndex extends Attempt {
  readonly kind: 'read-index';
}

/**
 * The leader's response to `ReadIndex`. `index` is a commit index of the leader of `term`. The requester may
 * serve its reads once it has applied its log up to `index`.
 */
export interface ReadIndexResponse extends Attempt {
  readonly kind: 'read-index-answer';
  readonly index: LogIndex;
}

export interface ReadIndexRefused extends Attempt {
  readonly kind: 'read-index-refused';
}

/** Why a proposal or a read was refused. */
export type RefusalReason = 'not-leader' | 'out-of-space';

/** The messages that only the leader of a term sends. */
export type LeaderMessage = Append | Heartbeat | SnapshotChunk;
/** The responses to a `LeaderMessage`. */
export type PeerResponse = AppendAck | AppendReject | HeartbeatAck | SnapshotAck;
/** The messages of the Raft protocol itself, to which the term rules of Raft §5.1 apply. */
export type TermMessage = VoteRequest | Vote | LeaderMessage | PeerResponse | TimeoutNow | Stale;
/**
 * Messages that a node sends on behalf of its clients, and their responses. They carry the sender's term, but
 * the receiver handles them even if its own term differs.
 */
export type ServiceMessage = Forward | ForwardRefused | ReadIndex | ReadIndexResponse | ReadIndexRefused;

export type Message = TermMessage | ServiceMessage;

export interface Outgoing {
  readonly to: NodeId;
  readonly message: Message;
}
