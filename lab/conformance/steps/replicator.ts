/**
 * Log replication by a `FakeLeader` that does not know the node's log. The leader sends its entries from one
 * starting point after another, and then its snapshot, until the node accepts a request.
 */
import type { RpcResponse, AppendEntries, Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isAppend, lastIndexIn } from '../harness/calls.ts';
import { FakeLeader } from '../harness/fake-leader.ts';
import type { Harness } from '../harness/harness.ts';
import { startingPoints } from '../harness/starting-points.ts';
import type { FakePeers } from '../harness/peers.ts';
import type { StalledDisk } from './stalled-disk.ts';

/** Must exceed a flush. A node need not respond at all, and each such request then costs this long. */
const responseTimeoutMs = 1_000;

/** The part of `CorrectPeers` that replication needs. */
interface ReplicationContext {
  readonly harness: Harness;
  readonly disk: StalledDisk;
  readonly call: FakePeers['call'];
  /**
   * Whether fake leaders resend entries that the node already has, and deliver a duplicate of each
   * AppendEntries after the next one.
   */
  readonly echoes: boolean;
  /** Returns whether the peer's messages reach the node. */
  isConnected(peer: NodeId): boolean;
  /** Called when the node responds with a later term. */
  stepDown(leader: FakeLeader, term: number): void;
}

export class Replicator {
  readonly leader: FakeLeader;
  readonly #peers: ReplicationContext;
  /** The `prevLogIndex` that the leader tries first, as long as the node has acknowledged nothing. */
  readonly #firstGuess: number;
  /** The ways to continue that the leader has not tried since the node last acknowledged a new entry. */
  #untried: (number | 'snapshot')[] = [];
  #installing: Promise<RpcResponse | undefined> | undefined;
  #lastAppend: AppendEntries | undefined;

  /** Starts a leader with the current log of the peer `name`. */
  constructor(peers: ReplicationContext, name: NodeId, term: number) {
    this.#peers = peers;
    const log = peers.harness.peers.follower(name).log.copy();
    this.#firstGuess = peers.echoes
      ? Math.max(log.base.index, Math.ceil(log.last.index / 2))
      : log.last.index;
    this.leader = new FakeLeader(
      peers.harness,
      { name, term, log },
      {
        call: (from, request, _, isHeartbeat) => peers.call(from, request, responseTimeoutMs, isHeartbeat),
        sendHeartbeat: (leader) => sendHeartbeat(peers, leader),
      },
    );
  }

  /**
   * Sends entries until the node has the whole log, stops responding, or has rejected every possible request.
   * After a timeout, the next call continues with the next request, because a node may reject one by ignoring it.
   */
  async catchUp(): Promise<'rejected' | undefined> {
    const { leader } = this;
    while (!leader.isStopped && !leader.isReplicated) {
      if (this.#untried.length === 0) this.#untried = this.#waysToContinue();
      const { matchIndex } = leader;
      const way = this.#untried.shift();
      const response = await (typeof way === 'number' ? this.#send(way) : this.sendSnapshot());
      if (leader.matchIndex > matchIndex) this.#untried = [];
      else if (response?.term !== leader.term) return undefined;
      else if (this.#untried.length === 0) return response.success === true ? undefined : 'rejected';
    }
    return undefined;
  }

  /**
   * Every request carries entries, because the response to an empty one means something different in each
   * implementation. The leader never resends acknowledged entries, which would repair a lost entry unseen.
   */
  #waysToContinue(): (number | 'snapshot')[] {
    const { matchIndex, lastIndex, log } = this.leader;
    const lowest = Math.max(matchIndex, log.base.index);
    const first = matchIndex > 0 ? matchIndex : Math.min(this.#firstGuess, lastIndex - 1);
    const { highestIndex } = this.#peers.harness.judge.index.commits;
    const likely = [first, Math.floor(first / 2), lowest, highestIndex];
    const points = startingPoints(lowest, lastIndex - 1, likely);
    if (log.base.index === 0 || matchIndex > log.base.index) return points;
    // If the node has acknowledged the snapshot, it may still need it again, or need time to install it.
    const at = points.indexOf(lowest) + 1;
    return [...points.slice(0, at), 'snapshot', ...points.slice(Math.max(0, at - 1))];
  }

  /** Sends an empty AppendEntries, from which the node learns the commit index. */
  sendCommitIndex(): Promise<RpcResponse | undefined> {
    return this.#send(this.leader.matchIndex, 0);
  }

  async #send(previous: number, count = Infinity): Promise<RpcResponse | undefined> {
    const { leader } = this;
    if (leader.log.termAt(previous) === undefined) return undefined;
    const request = leader.log.appendOf(leader.term, previous, count, leader.commitIndex);
    const response = await this.#peers.call(leader.name, request, responseTimeoutMs);
    if (this.#peers.echoes && this.#lastAppend !== undefined)
      await this.#peers.call(leader.name, this.#lastAppend, responseTimeoutMs);
    this.#lastAppend = request;
    if (response === undefined) return undefined;
    if (response.term > leader.term) this.#peers.stepDown(leader, response.term);
    else if (response.success === true && request.entries.length > 0) {
      const upTo = Math.min(response.matchIndex ?? lastIndexIn(request), leader.lastIndex);
      this.#peers.disk.onAcknowledged(leader.log, upTo, response);
      leader.matchIndex = Math.max(leader.matchIndex, upTo);
    }
    return response;
  }

  /** Sends the leader's snapshot, if it has one. */
  async sendSnapshot(): Promise<RpcResponse | undefined> {
    const { leader } = this;
    const { installed } = this.#peers.harness.peers.follower(leader.name);
    if (installed === undefined) return undefined;
    this.#installing ??= this.#peers.call(
      leader.name,
      { ...installed, term: leader.term },
      responseTimeoutMs,
    );
    const response = await this.#installing;
    this.#installing = undefined;
    if (response?.term !== leader.term || response.nextOffset !== undefined) return response;
    leader.matchIndex = Math.max(leader.matchIndex, installed.lastIncludedIndex);
    return response;
  }
}

/**
 * Returns the request as it may be sent to this node. A commit index beyond the entries that the node is known
 * to have is legal, but it is lowered for a node whose own leaders never send one.
 */
export function withSafeCommitIndex(harness: Harness, request: Call, matchIndex: number): Call {
  if (!isAppend(request)) return request;
  const known = Math.max(matchIndex, request.entries.length > 0 ? lastIndexIn(request) : 0);
  if (request.leaderCommit <= known) return request;
  if (harness.habits.trustsLeaderCommit === true) return { ...request, leaderCommit: known };
  harness.hasSentCommitBeyondEntries = true;
  return request;
}

/**
 * Sends one heartbeat unless the leader is partitioned from the node. The leader steps down if it sees a
 * later term.
 */
export async function sendHeartbeat(peers: ReplicationContext, leader: FakeLeader): Promise<void> {
  if (!peers.isConnected(leader.name)) return;
  const { matchIndex, commitIndex } = leader;
  const response = await leader.send(matchIndex, matchIndex, commitIndex, 'heartbeat');
  if (response !== undefined && response.term > leader.term) peers.stepDown(leader, response.term);
}
