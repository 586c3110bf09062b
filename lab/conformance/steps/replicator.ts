/**
 * Log replication by a `FakeLeader` that does not know the node's log. As in Raft §5.3, the leader moves
 * `nextIndex` back after each rejection until the logs match, and then sends the remaining entries.
 */
import { checkLogSurvivesRestart } from '../../check/invariants/rules/durability.ts';
import { checkLogMatching } from '../../check/invariants/rules/replication.ts';
import type { RpcResponse, AppendEntries } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { lastIndexIn } from '../harness/calls.ts';
import { FakeLeader } from '../harness/fake-leader.ts';
import type { Harness } from '../harness/harness.ts';
import { errorFor } from '../harness/outcome.ts';
import { realNode } from '../harness/settings.ts';
import type { FakePeers } from '../harness/peers.ts';
import type { StalledDisk } from './stalled-disk.ts';

const responseTimeoutMs = 1_000;
/**
 * The maximum number of AppendEntries that a fake leader sends to bring the node up to date. This is enough
 * for the longest log in a scenario, because each rejection halves `nextIndex`.
 */
const attemptsMax = 20;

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
  /** Whether the node has restarted during this leader's term. */
  hasRestarted = false;
  readonly #peers: ReplicationContext;
  #nextIndex: number;
  #installing: Promise<RpcResponse | undefined> | undefined;
  #lastAppend: AppendEntries | undefined;

  /** Starts a leader with the current log of the peer `name`. */
  constructor(peers: ReplicationContext, name: NodeId, term: number) {
    this.#peers = peers;
    const log = peers.harness.peers.follower(name).log.copy();
    // Any initial `nextIndex` is correct, because rejections move it back.
    this.#nextIndex =
      (peers.echoes ? Math.max(log.base.index, Math.ceil(log.last.index / 2)) : log.last.index) + 1;
    this.leader = new FakeLeader(
      peers.harness,
      { name, term, log },
      {
        call: (from, request, _, isHeartbeat) => peers.call(from, request, responseTimeoutMs, isHeartbeat),
        sendHeartbeat: (leader) => sendHeartbeat(peers, leader),
      },
    );
  }

  /** Sends entries until the node has the whole log or stops responding. */
  async catchUp(): Promise<void> {
    for (let attempts = 0; attempts < attemptsMax && !this.leader.isStopped; attempts += 1) {
      if (this.leader.isReplicated || (await this.#send()) === undefined) return;
    }
  }

  /** Sends an empty AppendEntries at `nextIndex`, from which the node learns the commit index. */
  sendCommitIndex(): Promise<RpcResponse | undefined> {
    return this.#send(0);
  }

  async #send(count = Infinity): Promise<RpcResponse | undefined> {
    const { leader } = this;
    const previous = this.#nextIndex - 1;
    if (leader.log.termAt(previous) === undefined) return this.sendSnapshot();
    const request = leader.log.appendOf(leader.term, previous, count, leader.commitIndex);
    const mustMatch = previous <= leader.matchIndex;
    const response = await this.#peers.call(leader.name, request, responseTimeoutMs);
    if (this.#peers.echoes && this.#lastAppend !== undefined)
      await this.#peers.call(leader.name, this.#lastAppend, responseTimeoutMs);
    this.#lastAppend = request;
    if (response === undefined) return undefined;
    if (response.term > leader.term) this.#peers.stepDown(leader, response.term);
    if (response.term !== leader.term) return response;
    if (response.success === true) {
      const upTo = Math.min(response.matchIndex ?? lastIndexIn(request), leader.lastIndex);
      this.#peers.disk.onAcknowledged(leader.log, upTo);
      leader.matchIndex = Math.max(leader.matchIndex, upTo);
      this.#nextIndex = Math.max(this.#nextIndex, leader.matchIndex + 1);
    } else if (response.success === false && mustMatch) this.#reportRejection(previous);
    else if (response.success === false && this.#nextIndex === previous + 1) this.#backOff(previous);
    return response;
  }

  /**
   * Records a violation: the node had acknowledged the log up to `index`, but now rejects the entries that
   * follow.
   */
  #reportRejection(index: number): void {
    const facts = { kind: 'rejected-append', prevLogIndex: index, hasRestarted: this.hasRestarted } as const;
    const found = checkLogSurvivesRestart(realNode, facts) ?? checkLogMatching(realNode, facts);
    const expected = 'n1 to accept entries that continue its log';
    this.#peers.harness.judge.violation ??= errorFor(found, { expected, isTimingIndependent: true });
  }

  /**
   * Halves `nextIndex` after a rejection. If the leader has a snapshot, `nextIndex` first stops at the entry
   * just after the snapshot. The leader sends the snapshot only if the node rejects that entry too.
   */
  #backOff(previous: number): void {
    const half = Math.ceil(previous / 2);
    const base = this.leader.log.base.index;
    this.#nextIndex = Math.max(this.leader.matchIndex + 1, previous > base ? Math.max(half, base + 1) : half);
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
    this.#nextIndex = leader.matchIndex + 1;
    return response;
  }
}

/**
 * Sends one heartbeat unless the leader is partitioned from the node. The leader steps down if it sees a
 * later term.
 */
export async function sendHeartbeat(peers: ReplicationContext, leader: FakeLeader): Promise<void> {
  if (!peers.isConnected(leader.name)) return;
  const response = await leader.sendHeartbeat();
  if (response !== undefined && response.term > leader.term) peers.stepDown(leader, response.term);
}
