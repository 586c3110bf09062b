/**
 * The events of a simulated world, told as they happen: enough to draw the cluster at any moment without
 * asking its nodes.
 */
import type { AppendEffect } from '@raft-lab/node/core/effects.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { RecoveredState } from '@raft-lab/node/core/state.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { TraceLine } from '@raft-lab/node/runtime/trace.ts';
import type { Flow } from '../../cluster/network/links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { InvariantName } from '../../check/invariants/violation.ts';

/**
 * Why a message does not arrive: the network drops it, its link is cut, or its receiver does not run or was
 * started again since.
 */
export type LossReason = 'network' | 'link' | 'receiver';

export type ProcessState = 'down' | 'starting' | 'up' | 'paused';

export type WorldEvent =
  /** A message between two nodes leaves; each copy of a repeated one has an id of its own. */
  | {
      readonly kind: 'sent';
      readonly id: number;
      readonly from: NodeId;
      readonly to: NodeId;
      readonly message: Message;
    }
  /**
   * When a message will arrive, unless something happens to its link. A message that a link holds back has no
   * arrival time yet.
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
  /** The content that a starting node finds on its disk. */
  | { readonly kind: 'recovered'; readonly node: NodeId; readonly recovered: RecoveredState }
  /** Role, term, commit index and the rest, if any of it has changed. */
  | { readonly kind: 'status'; readonly node: NodeId; readonly status: RaftStatus }
  /** How long a node waits from now on before it calls an election, and how long it may wait at most. */
  | {
      readonly kind: 'timer';
      readonly node: NodeId;
      readonly timeoutNs: number;
      readonly timeoutNsMax: number;
    }
  /** A node's log changes, and the change is on its way to the disk. */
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
  /** The trace lines of a node, if it is asked for them. */
  | { readonly kind: 'told'; readonly node: NodeId; readonly lines: readonly TraceLine[] }
  /** The ways between two nodes on which nothing gets through, now that some were cut or healed. */
  | { readonly kind: 'cut'; readonly flows: readonly Flow[] }
  | {
      readonly kind: 'law-broken';
      readonly node: NodeId;
      readonly law: InvariantName;
      readonly message: string;
    };

export type WorldListener = (event: WorldEvent, atNs: number) => void;
