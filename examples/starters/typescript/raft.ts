/**
 * Your Raft. The plumbing calls one method at a time, so you need no timers and no promises.
 *
 * A method must return promptly: never make it async, and never wait for a response.
 */
import { VOTERS } from './plumbing/index.ts';
import type {
  AppendRequest,
  AppendResponse,
  Client,
  Command,
  Configuration,
  Members,
  Received,
  Role,
  SnapshotRequest,
  SnapshotResponse,
  Status,
  VoteRequest,
  VoteResponse,
} from './plumbing/index.ts';

export class Raft {
  /** The lab tests only the features that you list. Labs 5 and 6 add to them. */
  readonly FEATURES = ['rpc'];

  currentTerm = 0;
  role: Role = 'follower';
  leader: string | null = null;

  /** Serves GET /status. */
  status(): Status {
    return { role: this.role, term: this.currentTerm, leader: this.leader };
  }

  /** Called every 10 ms. */
  tick(): void {}

  // Elections (lab 1)

  onRequestVote(request: Received<VoteRequest>): VoteResponse {
    return { term: this.currentTerm, voteGranted: false };
  }

  // Heartbeats (lab 1) and replication (lab 2)

  /** A client asks for a write or a compare-and-set. */
  onWrite(command: Command, client: Client): void {
    client.notLeader(null);
  }

  onAppendEntries(request: Received<AppendRequest>): AppendResponse {
    return { term: this.currentTerm, success: false };
  }

  // Reads (labs 2 and 4)

  /** A client asks for the value of a key. */
  onRead(key: string, client: Client): void {
    client.notLeader(null);
  }

  // Retries and snapshots (lab 5)

  /** Called for POST /snapshot. */
  takeSnapshot(): void {}

  onInstallSnapshot(request: Received<SnapshotRequest>): SnapshotResponse {
    return { term: this.currentTerm };
  }

  // Membership changes (lab 6)

  /** Serves GET /membership. */
  membership(): Configuration {
    return { index: 0, voters: VOTERS, learners: [] };
  }

  /** An operator wants to replace the configuration at `expectedIndex`. */
  onChange(members: Members, expectedIndex: number, client: Client): void {
    client.reject('unsupported');
  }
}
