/** The messages between nodes. Any message may be lost, duplicated, delayed or reordered. */
import type { Configuration } from './configuration.ts';
import type { Entry, Position } from './entry.ts';
import type { LogIndex, NodeId, Term } from './ids.ts';

/** RequestVote. With `pre`, it only checks whether a vote would be granted in `term` (thesis §9.6). */
export interface VoteRequest {
  readonly kind: 'vote-request';
  readonly term: Term;
  readonly pre: boolean;
  readonly last: Position;
  /**
   * The candidate's last committed entry. It lets a voter commit a configuration change that it has missed
   * (etcd#12359).
   */
  readonly committed: Position;
  /** Set in a leadership transfer: voters then vote even if they have a live leader (thesis §3.10). */
  readonly transfer: boolean;
}

/**
 * The RequestVote response. `term` is the requested term in a granted pre-vote, otherwise the voter's term.
 */
export interface Vote {
  readonly kind: 'vote';
  readonly term: Term;
  /** The voter's current term, also in a granted pre-vote. */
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

/** Acknowledges that the sender's log matches the leader's up to `matched`, and is persisted that far. */
export interface AppendAck {
  readonly kind: 'append-ack';
  readonly term: Term;
  readonly matched: LogIndex;
}

/**
 * Rejects an append whose previous entry, at index `rejected`, is not in the sender's log. The logs match at
 * most up to `hint`.
 */
export interface AppendReject {
  readonly kind: 'append-reject';
  readonly term: Term;
  readonly rejected: LogIndex;
  readonly hint: Position;
}

/**
 * Asserts leadership. The acknowledgement confirms that the receiver still follows this leader in this round.
 */
export interface Heartbeat {
  readonly kind: 'heartbeat';
  readonly term: Term;
  /** Increases with each broadcast in a term, so that an old acknowledgement cannot confirm a newer read. */
  readonly round: number;
  readonly commit: LogIndex;
  /**
   * The last entry sent to the receiver so far, which lets the receiver detect lost appends. Its term is 0 if
   * the leader has compacted the entry.
   */
  readonly sent: Position;
}

export interface HeartbeatAck {
  readonly kind: 'heartbeat-ack';
  readonly term: Term;
  readonly round: number;
  /** The same as `AppendAck.matched`, so that the leader recovers from a lost acknowledgement. */
  readonly matched: LogIndex;
  /** Whether entries that the leader has sent did not arrive. */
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

/** Reports that this attempt to forward a command was not appended and never will be. */
export interface ForwardRefused extends Attempt {
  readonly kind: 'forward-refused';
  readonly reason: RefusalReason;
}

/** Requests a read index from the leader (thesis §6.4). One request covers all reads of a turn. */
export interface ReadIndex extends Attempt {
  readonly kind: 'read-index';
}

/**
 * The read index: a read is linearizable once the log is applied up to `index`. The leader of `term` has
 * committed that index.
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
 * are handled in any term.
 */
export type ServiceMessage = Forward | ForwardRefused | ReadIndex | ReadIndexResponse | ReadIndexRefused;

export type Message = TermMessage | ServiceMessage;

export interface Outgoing {
  readonly to: NodeId;
  readonly message: Message;
}
