/** The inputs of the core, and the effects that it asks the driver to perform. */
import type { Configuration, Membership } from './configuration.ts';
import type { Entry, HardState, Position, Snapshot } from './entry.ts';
import type { LogIndex, NodeId } from './ids.ts';
import type { Message, Outgoing, RefusalReason } from './messages.ts';

/** Identifies a proposal or read from one of this node's clients. Unique within an incarnation. */
export type RequestId = number;

export type Input =
  /**
   * One tick of the logical clock that measures all timeouts. `missed` is the number of ticks that were
   * skipped because this node was stalled. They count toward a leader's heartbeat interval, but not toward
   * the timeouts that detect a silent peer.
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
  /** The snapshot of an `install` effect is durable. */
  | { readonly kind: 'snapshot-stored'; readonly snapshot: Snapshot }
  /** The snapshot of an `install` effect could not be saved and is discarded. */
  | { readonly kind: 'snapshot-failed' }
  /** Requests a membership change, provided that the current configuration has the index `onTopOf`. */
  | {
      readonly kind: 'change';
      readonly request: RequestId;
      readonly target: Membership;
      readonly onTopOf: LogIndex;
    }
  /** Requests a leadership transfer to `to`, or to the most up-to-date voter if `to` is null. */
  | { readonly kind: 'transfer'; readonly to: NodeId | null }
  /** Reports whether the disk is full. While it is, new commands are refused. */
  | { readonly kind: 'storage'; readonly full: boolean };

/** The start of the log: the position and the configuration of the snapshot that precedes it. */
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
   * A durable snapshot now covers the entries up to this base. Log files with only such entries are deleted.
   */
  readonly base: LogBase | null;
  readonly truncateFrom: LogIndex | null;
  readonly entries: readonly Entry[];
  /** Null only in an empty write. */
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
 * `done`: the new configuration is in effect. `given-up`: the outcome is unknown, and the change may still
 * take effect. All other outcomes mean that nothing changed.
 */
export type ChangeOutcome = 'done' | 'not-leader' | 'in-progress' | 'stale' | 'not-caught-up' | 'given-up';

export interface ChangeResult {
  readonly request: RequestId;
  readonly outcome: ChangeOutcome;
}

/** The work for the driver, to be performed in field order. Only `append` may complete asynchronously. */
export interface Effects {
  readonly send: readonly Outgoing[];
  readonly append: AppendEffect | null;
  /**
   * A complete snapshot from the leader. The driver saves it, then passes it to `step` as `snapshot-stored`.
   */
  readonly install: Snapshot | null;
  /** A snapshot that the state machine must restore before it applies any entry. */
  readonly restore: Snapshot | null;
  /** A peer needs a snapshot and no suitable one exists. The driver takes one, even if the log is short. */
  readonly snapshotWanted: boolean;
  /** Newly committed entries in log order. Each is returned once per incarnation. */
  readonly apply: readonly Entry[];
  /** Reads that may be served once the entries in `apply` have been applied. */
  readonly reads: readonly RequestId[];
  /** Proposals and reads that definitely had no effect and can be retried. */
  readonly refused: readonly Refusal[];
  /** The outcomes of membership changes. */
  readonly changes: readonly ChangeResult[];
}
