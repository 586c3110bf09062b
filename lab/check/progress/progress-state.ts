import type { HistoryEvent, NodeId, ProgressDemand, Status } from '../../formats/history/history.ts';
import type { Component } from '../facts/majorities.ts';

export type StatusEvent = Extract<HistoryEvent, { f: 'status' }>;

/** What a progress check is waiting for. `visibility` is catching up, as the local reads of the members show it. */
export type Goal =
  | ProgressDemand['requests'][number]
  | 'leader'
  | 'catch-up'
  | 'visibility'
  | 'stability'
  | 'done';

/** How far a majority has come in a progress check. A stall is explained from this. */
export interface ProgressState {
  readonly start: HistoryEvent;
  readonly end: HistoryEvent | undefined;
  readonly goal: Goal;
  readonly nodes: readonly NodeId[];
  readonly majority?: Majority;
  /** The nodes that are certainly voters. Only these must agree on the leader. */
  readonly voters: readonly NodeId[];
  /** Without roles and terms, no leader is demanded. */
  readonly hasTerms: boolean;
  readonly stableMs: number;
  /** The latest status of each node in this check. */
  readonly statuses: ReadonlyMap<NodeId, StatusEvent>;
  /** The leader of each term in this check. */
  readonly leaders: ReadonlyMap<number, NodeId>;
  readonly term: number;
  readonly leader: NodeId | undefined;
  /** When a write succeeded in `term`. */
  readonly writtenNs: number | undefined;
  /** The leader's applied index, which the members must reach. */
  readonly targetIndex: number | undefined;
  readonly lagging: readonly NodeId[];
  /** The members whose local reads have not returned a write of this check. */
  readonly outdated?: readonly NodeId[];
  /** When the nodes last advanced. */
  readonly sinceNs: number;
  status(node: NodeId): Status | undefined;
}

export function appliedIn(event: StatusEvent | undefined): number | undefined {
  return event?.value.status.appliedIndex ?? event?.value.status.commitIndex;
}

export interface Majority {
  /** The nodes that reach each other without a fault, except across `cuts`, and no other node. */
  readonly nodes: readonly NodeId[];
  readonly cuts: Component['cuts'];
  /** Set if no majority is connected pairwise: the voters that reach one. */
  readonly hubs?: readonly NodeId[];
  /** The nodes that may lead. */
  readonly candidates: readonly NodeId[];
  /** The nodes that are certainly voters or learners. */
  readonly members: readonly NodeId[];
}
