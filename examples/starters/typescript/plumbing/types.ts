/** The data that Raft sends (docs/reference/rpc.md), stores and reports. You may add fields. */

export type Role = 'follower' | 'candidate' | 'leader';

export interface Status {
  role: Role;
  term: number;
  leader: string | null;
  // From lab 2:
  lastLogIndex?: number;
  commitIndex?: number;
  appliedIndex?: number;
  appliedHash?: string;
  // From lab 5:
  snapshotIndex?: number;
  snapshotsInstalled?: number;
}

/** A request as its handler gets it. `send` adds the sender's name. */
export type Received<Request> = Request & { from: string };

export interface VoteRequest {
  type: 'RequestVote';
  term: number;
  lastLogIndex: number;
  lastLogTerm: number;
}

export interface VoteResponse {
  term: number;
  voteGranted: boolean;
}

export interface AppendRequest {
  type: 'AppendEntries';
  term: number;
  prevLogIndex: number;
  prevLogTerm: number;
  entries: Entry[];
  leaderCommit: number;
}

export interface AppendResponse {
  term: number;
  success: boolean;
  /** After a rejection, the index from which the leader should send. */
  retryFrom?: number;
}

export interface SnapshotRequest {
  type: 'InstallSnapshot';
  term: number;
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  /** From lab 6. */
  configuration?: Configuration;
  offset: number;
  data: string;
  done: boolean;
}

export interface SnapshotResponse {
  term: number;
  /** Present if the chunk was not accepted: the offset at which the leader should continue. */
  nextOffset?: number;
}

export type AnyRequest = VoteRequest | AppendRequest | SnapshotRequest;

/** A request as it travels. */
export type PeerRequest = Received<AnyRequest> & { id: number };

export interface Handlers {
  onRequestVote(request: Received<VoteRequest>): VoteResponse;
  onAppendEntries(request: Received<AppendRequest>): AppendResponse;
  onInstallSnapshot(request: Received<SnapshotRequest>): SnapshotResponse;
}

/** An entry has either a command or a configuration. The command of a no-op is null. */
export interface Entry {
  term: number;
  command?: Command | null;
  configuration?: Members;
}

export type Operation =
  | { op: 'write'; key: string; value: string }
  | { op: 'cas'; key: string; from: string | null; value: string };

/** A command has `clientId` and `sequence` if the client may retry it. */
export type Command = Operation & ({ clientId: string; sequence: number } | { clientId?: undefined });

/** What `Registers` returns for the client. */
export interface Result {
  value?: string | null;
  swapped?: boolean;
}

/** The latest command of a client. */
export interface Session {
  sequence: number;
  result: Result;
}

export interface Members {
  voters: readonly string[];
  learners: readonly string[];
  /** The old voters, during joint consensus. */
  joint?: { outgoing: readonly string[] } | null;
}

export interface Configuration extends Members {
  /** The index of its entry, or 0 for the initial configuration. */
  index: number;
}

export interface Snapshot {
  index: number;
  term: number;
  data: string;
  /** From lab 6. */
  configuration?: Configuration;
}

/** Later steps of lab 3 add the optional fields. */
export type JournalRecord =
  | { type: 'term'; term: number; votedFor?: string | null }
  | { type: 'entries'; index?: number; entries: Entry[] }
  | { type: 'snapshot'; snapshot: Snapshot };
