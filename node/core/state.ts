/** All that a node knows, in one record. The modules beside this one change it; nothing else touches it. */
import type { Configuration, Membership } from './configuration.ts';
import { assert } from './assert.ts';
import { Durability } from './durability.ts';
import type { ChangeAnswer, LogBase, Refusal, RequestId } from './effects.ts';
import type { Entry, HardState, Position, Snapshot } from './entry.ts';
import type { LogIndex, NodeId, Term } from './ids.ts';
import { Log } from './log.ts';
import type { Progress } from './progress.ts';
import type { Rules } from './rules.ts';
import type { Message, Outgoing } from './messages.ts';

/** Durations in ticks. The election time-out is drawn anew from the range each time. */
export interface Timing {
  readonly heartbeatTicks: number;
  readonly electionTicksMin: number;
  readonly electionTicksMax: number;
  /** How long new voters may take to catch up. */
  readonly catchUpTicks: number;
}

/** The disk's content, from which a node starts. */
export interface RecoveredState {
  readonly hardState: HardState;
  /** The place that `entries` follow on: the snapshot's, or 0 and 0. */
  readonly base: Position;
  readonly entries: readonly Entry[];
  /** The configuration at `base`. */
  readonly configuration: Configuration;
  /** The snapshot at `base`; null at the beginning of all. */
  readonly snapshot: Snapshot | null;
}

/** A snapshot on its way here from the leader. */
export interface Incoming {
  readonly leader: NodeId;
  readonly base: Position;
  readonly configuration: Configuration;
  readonly chunks: Uint8Array[];
  stored: number;
  /** Complete, and on its way to the disk. */
  installing: boolean;
}

export interface RaftOptions {
  readonly id: NodeId;
  /** Drawn anew at each start of each node, so that answers to an earlier incarnation are recognised. */
  readonly incarnation: number;
  readonly timing: Timing;
  readonly recovered: RecoveredState;
  /** Entries kept in memory behind a snapshot: a follower that is a little behind needs no snapshot. */
  readonly keptEntries: number;
  /** Bytes of a snapshot in one message, 128 KiB by default: tests make it small, to see many. */
  readonly chunkBytes?: number;
  /** How long a lease lasts: less than any election time-out, on all nodes alike; 0, the default, is none. */
  readonly leaseMs?: number;
  readonly rules: Rules;
  /** Uniform in [0, 1). */
  readonly random: () => number;
}

/** The client or node that waits for the index that its read must have seen. */
export type Reader =
  | { readonly kind: 'local'; readonly requests: readonly RequestId[] }
  | {
      readonly kind: 'remote';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly attempt: number;
    };

/** Reads that wait for a quorum to answer `round`; they must have seen `index`. */
export interface ReadRound {
  readonly round: number;
  readonly index: LogIndex;
  readonly readers: readonly Reader[];
}

export interface Follower {
  readonly kind: 'follower';
  /** Up to here the log is known to be that of this term's leader. */
  verified: LogIndex;
  /** The leader waits for an acknowledgement. */
  owesAck: boolean;
}
export interface Candidate {
  readonly kind: 'pre-candidate' | 'candidate';
  readonly votes: Map<NodeId, boolean>;
}
export interface Leader {
  readonly kind: 'leader';
  readonly progress: Map<NodeId, Progress>;
  /** The last round of heartbeats. */
  round: number;
  heartbeatElapsed: number;
  quorumElapsed: number;
  /** Readers that no round was begun for yet. */
  readers: Reader[];
  rounds: ReadRound[];
  /** When rounds began, latest last; only for leases. */
  readonly roundsBegun: { readonly round: number; readonly atMs: number }[];
  /** Another node was asked to take over in this term. */
  hasHandedOver: boolean;
  /** The last entry that may hold a configuration: until it is committed no other is proposed. */
  lastChange: LogIndex;
  change: Change | null;
  transfer: Transfer | null;
}

/** A change of the configuration under way, at the leader that was asked for it. */
export interface Change {
  readonly request: RequestId;
  readonly target: Membership;
  /** The members to go back to when the new voters do not catch up. */
  readonly before: Membership;
  stage: 'catching-up' | 'changing' | 'going-back';
  ticksLeft: number;
}

export interface Transfer {
  readonly to: NodeId;
  asked: boolean;
  ticksLeft: number;
}
export type Role = Follower | Candidate | Leader;

export interface State extends Required<Omit<RaftOptions, 'recovered'>> {
  readonly log: Log;
  readonly durability: Durability;
  readonly outbox: Outbox;
  term: Term;
  votedFor: NodeId | null;
  /** The last hard state that the disk was given. */
  saved: HardState;
  role: Role;
  leader: NodeId | null;
  /** The configuration in force. */
  configuration: Configuration;
  commit: LogIndex;
  /** Up to here entries were given to the state machine. */
  applied: LogIndex;
  /** The time that came with the latest input; it never goes back. */
  nowMs: number;
  /** Ticks since the election timer was last set, and when it goes off. */
  electionElapsed: number;
  electionTimeout: number;
  /** Ticks since the leader was last heard. */
  leaderSilence: number;
  storageFull: boolean;
  /** The latest snapshot on disk. */
  snapshot: Snapshot | null;
  /** The log's base is to be written. */
  unsavedBase: LogBase | null;
  incoming: Incoming | null;
  install: Snapshot | null;
  restore: Snapshot | null;
  snapshotWanted: boolean;
  snapshotsInstalled: number;
  /** Reads of this turn, not yet asked about. */
  newReads: RequestId[];
  /** Questions to the leader, by attempt. */
  readonly questions: Map<number, readonly RequestId[]>;
  /** Reads whose index is known and not yet applied here. */
  answered: { readonly index: LogIndex; readonly requests: readonly RequestId[] }[];
  readable: RequestId[];
  refused: Refusal[];
  changes: ChangeAnswer[];
  electionsStarted: number;
}

export function createState(options: RaftOptions): State {
  const { recovered, leaseMs = 0, chunkBytes = 2 ** 17 } = options;
  const log = new Log(recovered.base, recovered.entries);
  const { hardState } = recovered;
  assert(hardState.commit <= log.lastIndex, `the commit index on disk (${hardState.commit}) is in the log`);
  assert(log.last.term <= hardState.term, `the last entry's term is at most the node's (${hardState.term})`);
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
    // A node that just started has heard nobody and may vote at once, unless it may have promised not to.
    leaderSilence: leaseMs > 0 ? 0 : options.timing.electionTicksMax,
    storageFull: false,
    snapshot: recovered.snapshot,
    unsavedBase: null,
    incoming: null,
    install: null,
    // The state machine begins with the disk's snapshot.
    restore: recovered.snapshot,
    snapshotWanted: false,
    snapshotsInstalled: 0,
    newReads: [],
    questions: new Map(),
    answered: [],
    readable: [],
    refused: [],
    changes: [],
    electionsStarted: 0,
  };
}

/** Messages of a turn, sorted by whether they wait for the disk. */
class Outbox {
  #send: Outgoing[] = [];
  #then: Outgoing[] = [];

  /** A message that promises nothing about the disk. */
  send(to: NodeId, message: Message): void {
    this.#send.push({ to, message });
  }

  /** A message that is true only once everything that the node holds now is on disk. */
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
