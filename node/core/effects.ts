/** The inputs of the Raft core (`raft.ts`), and the effects (I/O) that the driver performs on its behalf. */
import type { Configuration, Membership } from './configuration.ts';
import type { Entry, HardState, Position, Snapshot } from './entry.ts';
import type { LogIndex, NodeId } from './ids.ts';
import type { Message, Outgoing, RefusalReason } from './messages.ts';

/** Identifies a proposal or read from one of this node's clients. IDs are unique until the node restarts. */
export type RequestId = number;

export type Input =
  /**
   * One tick of the logical clock that measures all timeouts. `missed` is the number of ticks that were
   * skipped because this node was stalled. Missed ticks count toward a leader's heartbeat interval. They do
   * not count toward election timeouts, so that a node does not blame its own stall on a peer.
   */
  | { readonly kind: 'tick'; readonly missed: number }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: Message }
  /** The transport could not send one of this core's messages. */
  | { readonly kind: 'undelivered'; readonly outgoing: Outgoing }
  /** A peer restarted, so the messages in flight to it are lost. */
  | { readonly kind: 'peer-restarted'; readonly peer: NodeId }
  | { readonly kind: 'propose'; readonly request: RequestId; readonly command: Uint8Array }
  | { readonly kind: 'read'; readonly request: RequestId }
  /** The write with this sequence number and all earlier writes are durable. */
  | { readonly kind: 'persisted'; readonly sequence: number }
  /** A snapshot that this node took is durable, so the entries that it covers can be compacted. */
  | { readonly kind: 'snapshot-taken'; readonly snapshot: Snapshot }
  /** The leader's snapshot, which the core passed to the driver in `Effects.install`, is now durable. */
  | { readonly kind: 'snapshot-stored'; readonly snapshot: Snapshot }
  /** The leader's snapshot from `Effects.install` could not be saved, and is discarded. */
  | { readonly kind: 'snapshot-failed' }
  /**
   * Requests a membership change. The change is refused unless `onTopOf` equals the log index of the current
   * configuration.
   */
  | {
      readonly kind: 'change';
      readonly request: RequestId;
      readonly target: Membership;
      readonly onTopOf: LogIndex;
    }
  /** Requests a leadership transfer to `to`, or to the most up-to-date voter if `to` is null. */
  | { readonly kind: 'transfer'; readonly to: NodeId | null }
  /** Reports whether the disk is full. While the disk is full, the leader refuses new commands. */
  | { readonly kind: 'storage'; readonly full: boolean };

/** Where the log starts: the last index, term and configuration of the snapshot that precedes it. */
export interface LogBase {
  readonly position: Position;
  readonly configuration: Configuration;
}

/**
 * One write to the log, applied in this order: set `base`, truncate at `truncateFrom`, append `entries`, set
 * `hardState`. An empty write is a barrier: it completes when all earlier writes have completed.
 */
export interface LogWrite {
  /**
   * The new start of the log, or null if it is unchanged. A durable snapshot covers the entries up to this
   * base, so log files that contain only those entries can be deleted.
   */
  readonly base: LogBase | null;
  readonly truncateFrom: LogIndex | null;
  readonly entries: readonly Entry[];
  /** The term, vote and commit index to persist. Null only in a write that has nothing to persist. */
  readonly hardState: HardState | null;
}

export interface AppendEffect extends LogWrite {
  readonly sequence: number;
  /** Messages that depend on this write. They must not be sent before it is durable. */
  readonly then: readonly Outgoing[];
}

export interface Refusal {
  readonly request: RequestId;
  readonly reason: RefusalReason;
}

/**
 * How a membership change ended. `done` means that the new configuration is in effect. `given-up` means that
 * the outcome is unknown, and the change may still take effect. All other outcomes mean that nothing changed.
 */
export type ChangeOutcome = 'done' | 'not-leader' | 'in-progress' | 'stale' | 'not-caught-up' | 'given-up';

export interface ChangeResult {
  readonly request: RequestId;
  readonly outcome: ChangeOutcome;
}

/**
 * The actions that the driver must perform for the core, in the order of these fields. Only `append` may
 * complete asynchronously.
 */
export interface Effects {
  readonly send: readonly Outgoing[];
  readonly append: AppendEffect | null;
  /**
   * A snapshot that was received in full from the leader. The driver saves it to disk, then reports that with
   * a `snapshot-stored` input.
   */
  readonly install: Snapshot | null;
  /** A snapshot that the state machine must restore before it applies any entry. */
  readonly restore: Snapshot | null;
  /**
   * Whether the driver must take a snapshot now, even if the log is short, because a peer needs one and no
   * suitable snapshot exists.
   */
  readonly snapshotWanted: boolean;
  /** Newly committed entries, in log order. Each entry is returned only once, unless the node restarts. */
  readonly apply: readonly Entry[];
  /** Reads that may be served once the entries in `apply` have been applied. */
  readonly reads: readonly RequestId[];
  /** Proposals and reads that definitely had no effect and can be retried. */
  readonly refused: readonly Refusal[];
  /** The outcomes of membership changes. */
  readonly changes: readonly ChangeResult[];
}
