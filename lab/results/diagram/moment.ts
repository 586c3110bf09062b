/** A cluster at one moment: all of it in the simulator, and the statuses of real nodes. */

export type NodeState = 'down' | 'starting' | 'up' | 'paused';
/** `pre-candidate`: it asks whether it could win, and calls no election yet (thesis §9.6). Real nodes do not tell. */
export type NodeRole = 'leader' | 'follower' | 'pre-candidate' | 'candidate' | 'learner' | 'idle';

/** How long a node goes on waiting for a leader. */
interface Timer {
  readonly endNs: number;
  /** The longest time-out that a node may draw: the same for all, so that they can be compared. */
  readonly longestNs: number;
}

export interface LoggedEntry {
  readonly index: number;
  readonly term: number;
  /** The entry in a few words, such as `x ← 7`. */
  readonly says: string;
}

export interface NodeMoment {
  readonly id: string;
  readonly state: NodeState;
  readonly role: NodeRole;
  readonly term: number;
  readonly votedFor: string | null;
  readonly leader: string | null;
  /** Entries up to here are in the snapshot; those after it are `entries`, if they are known. */
  readonly snapshotIndex: number;
  readonly entries: readonly LoggedEntry[];
  readonly lastIndex: number;
  /** Up to here the log is on disk. */
  readonly flushedIndex: number;
  readonly commitIndex: number;
  readonly registers: ReadonlyMap<string, string>;
  readonly voters: readonly string[];
  /** In a joint configuration, the voters that are being left. */
  readonly outgoing: readonly string[];
  /** The voters that are for it, until it has committed something as a leader. */
  readonly votes?: readonly string[];
  readonly timer?: Timer;
}

/** A node before it has told anything. */
export function unheard(id: string): NodeMoment {
  return {
    ...{ id, state: 'down', role: 'idle', term: 0, votedFor: null, leader: null },
    ...{ snapshotIndex: 0, entries: [], lastIndex: 0, flushedIndex: 0, commitIndex: 0 },
    ...{ registers: new Map(), voters: [], outgoing: [] },
  };
}

/** The node's state and role in a word. */
export function standingWord({ state, role }: Pick<NodeMoment, 'state' | 'role'>): string {
  if (state !== 'up') return state;
  return role === 'pre-candidate' ? 'pre-vote' : role;
}

/** The kinds of messages that a reader tells apart. */
export type Topic = 'election' | 'entries' | 'answer' | 'refusal' | 'heartbeat' | 'snapshot';

/** A message on its way, from its leaving to its end. */
export interface Passage {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly topic: Topic;
  /** The message in a few words. */
  readonly says: string;
  readonly sentNs: number;
  /** When it arrives or is lost; undefined while a link holds it back. */
  readonly endNs: number | undefined;
  readonly fate: 'under way' | 'arrived' | 'lost';
}

export interface LinkCut {
  readonly from: string;
  readonly to: string;
}

export interface Moment {
  readonly atNs: number;
  readonly nodes: readonly NodeMoment[];
  /** Under way at this moment. */
  readonly passages: readonly Passage[];
  readonly cuts: readonly LinkCut[];
}

export interface Standing {
  readonly node: string;
  readonly fromNs: number;
  readonly toNs: number;
  readonly state: NodeState;
  readonly role: NodeRole;
  readonly term: number;
}

/** An instant worth a mark, such as a broken rule. */
export interface Mark {
  readonly node: string;
  readonly atNs: number;
  readonly kind: 'rule' | 'client';
}

/** A piece of time, for a diagram in which it runs from left to right. */
export interface Stretch {
  readonly fromNs: number;
  readonly toNs: number;
  readonly nodes: readonly string[];
  readonly standings: readonly Standing[];
  readonly passages: readonly Passage[];
  readonly marks: readonly Mark[];
}
