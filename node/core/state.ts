/** The complete state of a Raft node. Only the modules in this folder modify it. */
import type { Configuration, Membership } from './configuration.ts';
import { assert } from './assert.ts';
import { Durability } from './durability.ts';
import type { ChangeResult, LogBase, Refusal, RequestId } from './effects.ts';
import type { Entry, HardState, Position, Snapshot } from './entry.ts';
import type { LogIndex, NodeId, Term } from './ids.ts';
import { Log } from './log.ts';
import type { Progress } from './progress.ts';
import type { Rules } from './rules.ts';
import type { Message, Outgoing } from './messages.ts';

/** Durations in ticks. Each reset of the election timer picks a random timeout between the two limits. */
export interface Timing {
  readonly heartbeatTicks: number;
  readonly electionTicksMin: number;
  readonly electionTicksMax: number;
  /** The time limit for new voters to catch up with the leader's log. */
  readonly catchUpTicks: number;
}

/** The persisted state from which a node starts. */
export interface RecoveredState {
  readonly hardState: HardState;
  /** The index and term just before `entries`. They come from the snapshot, or are 0 if there is none. */
  readonly base: Position;
  readonly entries: readonly Entry[];
  /** The configuration at `base`. */
  readonly configuration: Configuration;
  /** The snapshot at `base`, or null if the log was never compacted. */
  readonly snapshot: Snapshot | null;
}

/** A snapshot that is being received from the leader. */
export interface Incoming {
  readonly leader: NodeId;
  readonly base: Position;
  readonly configuration: Configuration;
  readonly chunks: Uint8Array[];
  stored: number;
  /** Whether all chunks have arrived and the snapshot is being saved. */
  installing: boolean;
}

export interface RaftOptions {
  readonly id: NodeId;
  /**
   * A random ID that changes at every restart, so that responses to an earlier incarnation can be ignored.
   */
  readonly incarnation: number;
  readonly timing: Timing;
  readonly recovered: RecoveredState;
  /**
   * Number of entries to keep in memory although a snapshot covers them, so that a slightly lagging follower
   * can catch up without a snapshot.
   */
  readonly keptEntries: number;
  /** Size of a snapshot chunk. The default is 128 KiB; tests lower it to get many chunks. */
  readonly chunkBytes?: number;
  /**
   * Lease duration. It must be below the minimum election timeout and equal on all nodes. The default, 0,
   * disables leases.
   */
  readonly leaseMs?: number;
  readonly rules: Rules;
  /** Returns a uniformly distributed number in [0, 1). */
  readonly random: () => number;
}

/** Local clients or a remote node that are waiting for a read index. */
export type Reader =
  | { readonly kind: 'local'; readonly requests: readonly RequestId[] }
  | {
      readonly kind: 'remote';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly attempt: number;
    };

/**
 * Reads that are waiting for a quorum to acknowledge heartbeat round `round`. `index` is their read index.
 */
export interface ReadRound {
  readonly round: number;
  readonly index: LogIndex;
  readonly readers: readonly Reader[];
}

export interface Follower {
  readonly kind: 'follower';
  /** The log is known to match the current leader's up to this index. */
  verified: LogIndex;
  /** Whether the next `takeEffects` call must send an acknowledgement to the leader. */
  owesAck: boolean;
}
export interface Candidate {
  readonly kind: 'pre-candidate' | 'candidate';
  readonly votes: Map<NodeId, boolean>;
}
export interface Leader {
  readonly kind: 'leader';
  readonly progress: Map<NodeId, Progress>;
  /** The number of the latest heartbeat round. */
  round: number;
  heartbeatElapsed: number;
  quorumElapsed: number;
  /** Readers that are waiting for a heartbeat round to start. */
  readers: Reader[];
  rounds: ReadRound[];
  /** The start times of recent heartbeat rounds, oldest first. Used only for leases. */
  readonly roundsBegun: { readonly round: number; readonly atMs: number }[];
  /** Whether this leader has sent TimeoutNow in this term. */
  hasHandedOver: boolean;
  /**
   * No entry after this index is a configuration entry. The leader proposes no new configuration until this
   * index is committed.
   */
  lastChange: LogIndex;
  change: Change | null;
  transfer: Transfer | null;
}

/**
 * The leader's record of a membership change in progress. Only the leader that received the request keeps
 * one.
 */
export interface Change {
  readonly request: RequestId;
  readonly target: Membership;
  /** The membership to roll back to if the new voters do not catch up. */
  readonly before: Membership;
  stage: 'catching-up' | 'changing' | 'going-back';
  ticksLeft: number;
}

export interface Transfer {
  readonly to: NodeId;
  timeoutNowSent: boolean;
  ticksLeft: number;
}
export type Role = Follower | Candidate | Leader;

export interface State extends Required<Omit<RaftOptions, 'recovered'>> {
  readonly log: Log;
  readonly durability: Durability;
  readonly outbox: Outbox;
  term: Term;
  votedFor: NodeId | null;
  /** The last hard state submitted to storage. */
  saved: HardState;
  role: Role;
  leader: NodeId | null;
  /** The active configuration, which is the latest committed one. */
  configuration: Configuration;
  commit: LogIndex;
  /** The last index passed to the state machine. */
  applied: LogIndex;
  /** The time of the latest input. It never decreases. */
  nowMs: number;
  /** Ticks since the election timer was reset. The timer fires when this reaches `electionTimeout`. */
  electionElapsed: number;
  electionTimeout: number;
  /** Ticks since the last message from a leader. */
  leaderSilence: number;
  storageFull: boolean;
  /** The latest durable snapshot. */
  snapshot: Snapshot | null;
  /**
   * The log's new starting point after a snapshot. It is null again once it has been submitted to storage.
   */
  unsavedBase: LogBase | null;
  incoming: Incoming | null;
  install: Snapshot | null;
  restore: Snapshot | null;
  snapshotWanted: boolean;
  snapshotsInstalled: number;
  /** Newly received reads, for which no read index has been requested yet. */
  newReads: RequestId[];
  /** The client reads that are waiting for each pending ReadIndex request, keyed by its `attempt` number. */
  readonly pendingReadIndexes: Map<number, readonly RequestId[]>;
  /** Reads that have a read index, and are waiting for this node's commit index to reach it. */
  awaitingCommit: { readonly index: LogIndex; readonly requests: readonly RequestId[] }[];
  readable: RequestId[];
  refused: Refusal[];
  changes: ChangeResult[];
  electionsStarted: number;
}

export function createState(options: RaftOptions): State {
  const { recovered, leaseMs = 0, chunkBytes = 2 ** 17 } = options;
  const log = new Log(recovered.base, recovered.entries);
  const { hardState } = recovered;
  assert(hardState.commit <= log.lastIndex, `the persisted commit index (${hardState.commit}) is in the log`);
  assert(
    log.last.term <= hardState.term,
    `the last entry's term is at most the current term (${hardState.term})`,
  );
  return {
    ...options,
    leaseMs,
    chunkBytes,
    log,
    durability: new Durability(hardState, log.lastIndex, recovered.snapshot?.base.index),
    outbox: new Outbox(),
    term: hardState.term,
    votedFor: hardState.votedFor,
    saved: hardState,
    role: { kind: 'follower', verified: recovered.base.index, owesAck: false },
    leader: null,
    configuration: recovered.configuration,
    commit: recovered.base.index,
    applied: recovered.base.index,
    electionElapsed: 0,
    electionTimeout: 0,
    nowMs: 0,
    // Without leases, a node can vote right after it starts. With leases it must wait, because it might have
    // acknowledged a leader's lease just before the restart.
    leaderSilence: leaseMs > 0 ? 0 : options.timing.electionTicksMax,
    storageFull: false,
    snapshot: recovered.snapshot,
    unsavedBase: null,
    incoming: null,
    install: null,
    // The state machine first restores the snapshot from disk.
    restore: recovered.snapshot,
    snapshotWanted: false,
    snapshotsInstalled: 0,
    newReads: [],
    pendingReadIndexes: new Map(),
    awaitingCommit: [],
    readable: [],
    refused: [],
    changes: [],
    electionsStarted: 0,
  };
}

/** Collects outgoing messages, separated by whether they must wait until a disk write is durable. */
class Outbox {
  #send: Outgoing[] = [];
  #then: Outgoing[] = [];

  /** Queues a message that does not depend on persisted state. */
  send(to: NodeId, message: Message): void {
    this.#send.push({ to, message });
  }

  /** Queues a message that may be sent only after the node's current state is persisted. */
  sendWhenDurable(to: NodeId, message: Message): void {
    this.#then.push({ to, message });
  }

  take(): { send: readonly Outgoing[]; then: readonly Outgoing[] } {
    const taken = { send: this.#send, then: this.#then };
    this.#send = [];
    this.#then = [];
    return taken;
  }
}
