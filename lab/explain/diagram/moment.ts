/**
 * The data that the diagrams render. The simulator provides every field. For real nodes, the fields are
 * limited to what the nodes report.
 */

export type NodeLifecycle = 'down' | 'starting' | 'up' | 'paused';
/** A `pre-candidate` is in the pre-vote phase (thesis §9.6). Real nodes do not report this role. */
export type NodeRole = 'leader' | 'follower' | 'pre-candidate' | 'candidate' | 'learner' | 'idle' | 'unknown';

/** Stands for the term of a node that reports none. */
export const unknownTerm = -1;

/** Stands for the client at one end of a `Transmission`. */
export const clientId = 'client';

/** A node's election timer. */
interface Timer {
  readonly endNs: number;
  /** The maximum election timeout. All timers are rendered on this scale, so that they can be compared. */
  readonly longestNs: number;
}

export interface LoggedEntry {
  readonly index: number;
  readonly term: number;
  /** A short description of the entry, such as `x ← 7`. */
  readonly says: string;
  /** What a write stores, or the voters of a configuration. */
  readonly values?: readonly string[];
}

export interface NodeMoment {
  readonly id: string;
  readonly state: NodeLifecycle;
  readonly role: NodeRole;
  readonly term: number;
  readonly votedFor: string | null;
  readonly leader: string | null;
  /**
   * The last log index that the node's snapshot covers. `entries` holds the log after that index, if it is
   * known.
   */
  readonly snapshotIndex: number;
  readonly entries: readonly LoggedEntry[];
  readonly lastIndex: number;
  /** The last log index that is flushed to disk. */
  readonly flushedIndex: number;
  readonly commitIndex: number;
  readonly registers: ReadonlyMap<string, string>;
  readonly voters: readonly string[];
  /** During joint consensus, the voters of the old configuration. */
  readonly outgoing: readonly string[];
  /** The nodes that voted for this node. The list is cleared once this node commits an entry as leader. */
  readonly votes?: readonly string[];
  readonly timer?: Timer | undefined;
  /** The fields of a student's node, each as one line. */
  readonly fields?: Readonly<Record<string, string>>;
  /** Set if the state is known only in part. The listed fields are then placeholders, and `entries` may have gaps. */
  readonly unknown?: readonly ('votedFor' | 'commitIndex' | 'lastIndex')[];
}

/** Returns the state of a node that has not reported anything yet. */
export function initialNode(id: string): NodeMoment {
  return {
    id,
    state: 'down',
    role: 'idle',
    term: 0,
    votedFor: null,
    leader: null,
    snapshotIndex: 0,
    entries: [],
    lastIndex: 0,
    flushedIndex: 0,
    commitIndex: 0,
    registers: new Map(),
    voters: [],
    outgoing: [],
  };
}

/** Returns a node's Raft role if the node is running, and otherwise its process state, such as `down`. */
export function describeRole({ state, role }: Pick<NodeMoment, 'state' | 'role'>): string {
  if (state !== 'up' || role === 'unknown') return state;
  return role === 'pre-candidate' ? 'pre-vote' : role;
}

/** The message categories that the diagrams distinguish by colour. */
export type MessageCategory = 'election' | 'entries' | 'answer' | 'refusal' | 'heartbeat' | 'snapshot';

/** One message, from when it is sent until it arrives or is lost. */
export interface Transmission {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly topic: MessageCategory;
  /** A short description of the message. */
  readonly says: string;
  /** The number on the arrow, by which a legend refers to it. */
  readonly number?: number;
  readonly sentNs: number;
  /** When the message arrives or is lost. Undefined while a network fault holds it back. */
  readonly endNs: number | undefined;
  readonly delivery: 'under way' | 'arrived' | 'lost';
}

export interface LinkCut {
  readonly from: string;
  readonly to: string;
}

/** The state of the cluster at one point in time. */
export interface Moment {
  readonly atNs: number;
  readonly nodes: readonly NodeMoment[];
  /** The messages in flight. */
  readonly transmissions: readonly Transmission[];
  readonly cuts: readonly LinkCut[];
}

/** A time span in which a node's state, role and term do not change. */
export interface RoleSpan {
  readonly node: string;
  readonly fromNs: number;
  readonly toNs: number;
  readonly state: NodeLifecycle;
  readonly role: NodeRole;
  readonly term: number;
  /** The text next to the start of the span. */
  readonly caption?: string;
}

/**
 * A violation to mark in the diagram. `kind` is `rule` for a violated Raft rule, and `client` for a
 * non-linearizable response.
 */
export interface DiagramMark {
  readonly node: string;
  readonly atNs: number;
  readonly kind: 'rule' | 'client';
}

/** The input of a space-time diagram: everything that happened between two times. */
export interface TimeWindow {
  readonly fromNs: number;
  readonly toNs: number;
  readonly nodes: readonly string[];
  readonly roleSpans: readonly RoleSpan[];
  readonly transmissions: readonly Transmission[];
  readonly marks: readonly DiagramMark[];
  /** Set if the times give only the order of events. The diagram then has no time axis, and is more compact. */
  readonly isOrderOnly?: boolean;
}
