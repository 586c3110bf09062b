/** The core's inputs, and its effects. */
import type { Configuration, Membership } from './configuration.ts';
import type { Entry, HardState, Position, Snapshot } from './entry.ts';
import type { LogIndex, NodeId } from './ids.ts';
import type { Message, Outgoing, RefusalReason } from './messages.ts';

/** Names a proposal or a read of this node's own clients; never used twice in one incarnation. */
export type RequestId = number;

export type Input =
  /**
   * One unit of the clock that all time-outs count in. `missed` units went by unseen because the node itself
   * stood still: a leader's heartbeats are due by them, but nobody else's silence is judged by them.
   */
  | { readonly kind: 'tick'; readonly missed: number }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: Message }
  /** A message, made by this core, was never given to the network. */
  | { readonly kind: 'undelivered'; readonly outgoing: Outgoing }
  /** A peer was started again: messages on their way to it are lost. */
  | { readonly kind: 'peer-restarted'; readonly peer: NodeId }
  | { readonly kind: 'propose'; readonly request: RequestId; readonly command: Uint8Array }
  | { readonly kind: 'read'; readonly request: RequestId }
  /** The write with this sequence number, and all before it, are on disk. */
  | { readonly kind: 'persisted'; readonly sequence: number }
  /** A snapshot of this node's own is on disk; entries up to it are no longer needed. */
  | { readonly kind: 'snapshot-taken'; readonly snapshot: Snapshot }
  /** The snapshot that an `install` effect asked for is on disk. */
  | { readonly kind: 'snapshot-stored'; readonly snapshot: Snapshot }
  /** The snapshot could not be put on disk, and is given up. */
  | { readonly kind: 'snapshot-failed' }
  /** Another configuration is asked for, on top of the one at index `onTopOf`. */
  | {
      readonly kind: 'change';
      readonly request: RequestId;
      readonly target: Membership;
      readonly onTopOf: LogIndex;
    }
  /** `to` is to lead in this node's stead; with null, the best successor. */
  | { readonly kind: 'transfer'; readonly to: NodeId | null }
  /** Whether the disk has no room: then new commands are refused. */
  | { readonly kind: 'storage'; readonly full: boolean };

/** The beginning of the log: a snapshot's place, and the configuration in it. */
export interface LogBase {
  readonly position: Position;
  readonly configuration: Configuration;
}

/**
 * In this order: set `base`, cut the log from `truncateFrom`, append `entries`, set `hardState`. Nothing to do is
 * a write too: it is done when those before it are.
 */
export interface LogWrite {
  /** A snapshot on disk now stands for the entries up to here; files that hold nothing else are removed. */
  readonly base: LogBase | null;
  readonly truncateFrom: LogIndex | null;
  readonly entries: readonly Entry[];
  /** Null only if there is nothing else either. */
  readonly hardState: HardState | null;
}

export interface AppendEffect extends LogWrite {
  readonly sequence: number;
  /** Messages that this write makes true; they leave once it is on disk, and never before. */
  readonly then: readonly Outgoing[];
}

export interface Refusal {
  readonly request: RequestId;
  readonly reason: RefusalReason;
}

/** `done`: in force. `given-up`: it may still come into force. The others: nothing has changed. */
export type ChangeOutcome = 'done' | 'not-leader' | 'in-progress' | 'stale' | 'not-caught-up' | 'given-up';

export interface ChangeAnswer {
  readonly request: RequestId;
  readonly outcome: ChangeOutcome;
}

/** Everything the core wants done, in this order of fields; only `append` may still be under way then. */
export interface Effects {
  readonly send: readonly Outgoing[];
  readonly append: AppendEffect | null;
  /** A snapshot from the leader is complete: save it, then step it back as `snapshot-stored`. */
  readonly install: Snapshot | null;
  /** The state machine is to take over this snapshot before anything is applied. */
  readonly restore: Snapshot | null;
  /** A peer needs a snapshot, and no snapshot would do: take one, even if the log is short. */
  readonly snapshotWanted: boolean;
  /** Newly committed entries, in order, each once in one incarnation. */
  readonly apply: readonly Entry[];
  /** Reads that may be answered now, after `apply`. */
  readonly reads: readonly RequestId[];
  /** Proposals and reads that certainly had no effect and can be made again. */
  readonly refused: readonly Refusal[];
  /** The outcomes of changes of the configuration. */
  readonly changes: readonly ChangeAnswer[];
}
