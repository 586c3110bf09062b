/**
 * The events that the simulator emits. They are sufficient to reconstruct the cluster's state at any time
 * without querying the nodes.
 */
import type { AppendEffect } from '@raft-lab/node/core/effects.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { RecoveredState } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { TraceLine } from '@raft-lab/node/runtime/trace.ts';
import type { Flow } from '../../network/links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Call } from '../../formats/history/rpc.ts';
import type { InvariantName } from '../../check/invariants/violation.ts';

/**
 * Why a message was lost: the network dropped it, its link was cut, or its receiver was down or had
 * restarted.
 */
export type LossReason = 'network' | 'link' | 'receiver';

export type ProcessState = 'down' | 'starting' | 'up' | 'paused';

export type WorldEvent =
  /** The reference node sent a message to a peer. Each copy of a duplicated message has its own id. */
  | {
      readonly kind: 'sent';
      readonly id: number;
      readonly from: NodeId;
      readonly to: NodeId;
      readonly message: Message;
    }
  /** Any other node sent a line. It ends with `delivered` or `lost`. */
  | {
      readonly kind: 'sent-line';
      readonly id: number;
      readonly from: NodeId;
      readonly to: NodeId;
      readonly line: Buffer;
      /** Undefined if the request is not valid. */
      readonly rpc: { readonly request: Call; readonly isResponse: boolean } | undefined;
    }
  | { readonly kind: 'delivered'; readonly id: number }
  /**
   * A message will arrive at `atNs`, unless a link fault is injected first. This event is not emitted while a
   * link fault is holding the message back.
   */
  | { readonly kind: 'due'; readonly id: number; readonly atNs: number }
  | {
      readonly kind: 'arrived';
      readonly id: number;
      readonly from: NodeId;
      readonly to: NodeId;
      readonly message: Message;
    }
  | { readonly kind: 'lost'; readonly id: number; readonly reason: LossReason }
  | { readonly kind: 'state'; readonly node: NodeId; readonly state: ProcessState }
  /** The state that a starting node read from its disk. */
  | { readonly kind: 'recovered'; readonly node: NodeId; readonly recovered: RecoveredState }
  /** A field of the node's status changed, such as its role, term or commit index. */
  | { readonly kind: 'status'; readonly node: NodeId; readonly status: RaftStatus }
  /**
   * The node reset its election timer. `timeoutNs` is the timeout that it picked, and `timeoutNsMax` is the
   * longest that it could have picked.
   */
  | {
      readonly kind: 'timer';
      readonly node: NodeId;
      readonly timeoutNs: number;
      readonly timeoutNsMax: number;
    }
  /** The node changed its log and started writing the change to disk. */
  | { readonly kind: 'wrote'; readonly node: NodeId; readonly write: AppendEffect }
  /** Every write up to this sequence number is on disk. */
  | { readonly kind: 'flushed'; readonly node: NodeId; readonly sequence: number }
  | {
      readonly kind: 'applied';
      readonly node: NodeId;
      readonly index: number;
      readonly hash: string;
      /** The registers that may have changed. */
      readonly values: readonly (readonly [key: string, value: string | null])[];
    }
  /** Trace lines that the node printed. Emitted only if tracing is enabled. */
  | { readonly kind: 'trace'; readonly node: NodeId; readonly lines: readonly TraceLine[] }
  /** A student's node printed a line. */
  | { readonly kind: 'printed'; readonly node: NodeId; readonly text: string }
  /** The field `state` of a guest's response. */
  | { readonly kind: 'inspected'; readonly node: NodeId; readonly state: unknown }
  /** A link fault was injected or lifted. `flows` lists every link direction that is now cut. */
  | { readonly kind: 'cut'; readonly flows: readonly Flow[] }
  | {
      readonly kind: 'violation';
      readonly node: NodeId;
      readonly rule: InvariantName;
      readonly message: string;
    };

export type WorldListener = (event: WorldEvent, atNs: number) => void;
