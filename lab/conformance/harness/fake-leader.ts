/**
 * A fake peer that acts as leader. It sends heartbeats in the background, but sends entries only when the
 * test case tells it to.
 */
import { checkLogMatching } from '../../check/invariants/rules/replication.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { RpcResponse, LogEntry } from '../../formats/history/rpc.ts';
import { entryFor } from './commands.ts';
import type { FakeLog } from './fake-log.ts';
import { ignoreTestEnd, Inconclusive, throwIfFound } from './outcome.ts';
import type { FakePeers, HarnessContext } from './peers.ts';
import { realNode, heartbeatMs } from './settings.ts';
import { describeResponse } from './transcript.ts';

type LeaderContext = HarnessContext & { readonly peers: FakePeers };

/**
 * How a fake leader's RPCs reach the node. Scenarios (`steps/`) supply their own transport, because their
 * steps can partition the leader from the node.
 */
interface LeaderTransport {
  readonly call: FakePeers['call'];
  /** Called once per heartbeat interval. */
  readonly sendHeartbeat: (leader: FakeLeader) => Promise<unknown>;
}

function directTransport(peers: FakePeers): LeaderTransport {
  return {
    call: (...args) => peers.call(...args),
    sendHeartbeat: (leader) => leader.sendHeartbeat(Math.min(leader.commitIndex, leader.matchIndex)),
  };
}

/** The maximum size of the entries in one AppendEntries. An entry above this size is sent on its own. */
const batchBytesMax = 2 ** 18;

export class FakeLeader {
  readonly name: NodeId;
  readonly term: number;
  readonly log: FakeLog;
  /** The highest index of this log that the node has acknowledged. */
  matchIndex = 0;
  commitIndex = 0;
  readonly #harness: LeaderContext;
  readonly #transport: LeaderTransport;
  #isStopped = false;
  readonly #heartbeatTimesMs: number[] = [];

  constructor(
    harness: LeaderContext,
    { name, term, log }: Pick<FakeLeader, 'name' | 'term' | 'log'>,
    transport = directTransport(harness.peers),
  ) {
    this.#harness = harness;
    this.#transport = transport;
    this.name = name;
    this.term = term;
    this.log = log;
    this.#sendHeartbeats().catch(ignoreTestEnd);
  }

  get lastIndex(): number {
    return this.log.last.index;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Whether the node has acknowledged the whole log. */
  get isReplicated(): boolean {
    return this.matchIndex >= this.lastIndex;
  }

  /** Whether the whole log is committed, and acknowledged by the node. */
  get isFullyCommitted(): boolean {
    return this.isReplicated && this.commitIndex >= this.lastIndex;
  }

  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Returns whether two consecutive heartbeats of this leader were more than `ms` apart, at any time from
   * `fromMs` to `toMs`. Such gaps occur on an overloaded machine.
   */
  wasSilentFor(ms: number, { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number }): boolean {
    return this.#heartbeatTimesMs.some((timeMs, index) => {
      const previousMs = this.#heartbeatTimesMs[index - 1] ?? timeMs;
      return timeMs - previousMs > ms && timeMs > fromMs && previousMs < toMs;
    });
  }

  /** Appends entries to the leader's log only. */
  appendLocally(...entries: readonly LogEntry[]): void {
    this.log.put(this.lastIndex, entries);
  }

  /** Appends entries to the logs of the leader and of all fake voters. Nothing is sent to the node yet. */
  append(...entries: readonly LogEntry[]): this {
    const { peers } = this.#harness;
    for (const peer of peers.voters) peers.follower(peer).log.put(this.lastIndex, entries);
    this.appendLocally(...entries);
    return this;
  }

  /** Appends one write to `key` for each value, to the logs of the leader and of all fake voters. */
  write(key: string, ...values: readonly string[]): this {
    return this.append(...values.map((value) => entryFor(this.#harness.commands, this.term, { key, value })));
  }

  /**
   * Appends the write x = "once" with the idempotency key c1/1, to the logs of the leader and all fake
   * voters.
   */
  writeOnce(): this {
    return this.append(
      entryFor(this.#harness.commands, this.term, { key: 'x', value: 'once', request: 'c1/1' }),
    );
  }

  /** Sends the node the whole log, with `leaderCommit` already set to the last index. */
  replicateCommitted(): Promise<this> {
    return this.replicate(this.lastIndex);
  }

  /** Sends the node the whole log as committed, then an empty AppendEntries that repeats the commit index. */
  async commit(): Promise<this> {
    await this.replicateCommitted();
    return this.replicateCommitted();
  }

  /** Sends the node the whole log. Throws `Inconclusive` if the node does not acknowledge all of it. */
  async replicate(commitIndex = 0): Promise<this> {
    this.commitIndex = Math.max(this.commitIndex, commitIndex);
    const upTo = this.lastIndex;
    // A node may accept only some of the entries, and report this in `matchIndex`.
    const acknowledged = await this.#harness.time.retryUntil(
      () => this.#sendBatch(upTo),
      (index) => index >= upTo,
    );
    if (acknowledged < upTo)
      throw new Inconclusive(
        `n1 accepts the entries of its leader ${this.name} up to index ${upTo}`,
        `it acknowledged them only up to index ${acknowledged}`,
        'takes-entries',
      );
    return this;
  }

  /** Sends the next entries that the node is missing, and returns the new `matchIndex`. */
  async #sendBatch(upTo: number): Promise<number> {
    const previous = this.matchIndex;
    const end = this.#endOfBatch(previous, upTo);
    const { matchIndex = end } = await this.sendExpectingSuccess(previous, end);
    this.matchIndex = Math.max(previous, Math.min(end, matchIndex));
    return this.matchIndex;
  }

  /**
   * Returns the index of the last entry to send in the next AppendEntries. The size is limited because a
   * request of several megabytes would time out at a slow node, and be resent forever.
   */
  #endOfBatch(previous: number, upTo: number): number {
    let bytes = 0;
    const fitting = this.log.since(previous + 1).findIndex((entry) => {
      bytes += JSON.stringify(entry).length;
      return bytes > batchBytesMax;
    });
    return fitting < 0 ? upTo : Math.min(upTo, previous + Math.max(1, fitting));
  }

  /**
   * Sends the entries after index `previous` until the node responds. The node is known to have the entry at
   * `previous`, so a rejection throws `ViolationError`.
   */
  async sendExpectingSuccess(previous: number, upTo?: number): Promise<RpcResponse> {
    const response = await this.sendUntilResponse(previous, upTo);
    if (response.success === true) return response;
    const position =
      previous === 0 ? 'from the start of the log' : `after entry ${previous}, which it has acknowledged`;
    throwIfFound(
      checkLogMatching(realNode, { kind: 'rejected-append', prevLogIndex: previous, hasRestarted: false }),
      { expected: `n1 to accept the entries of its leader ${this.name} ${position}` },
    );
    return response;
  }

  /**
   * Sets `matchIndex`. Use this if the node received the entries without `replicate`, such as in a snapshot.
   */
  markMatched(index: number): void {
    this.matchIndex = index;
  }

  /**
   * Repeats `send` until the node responds. Throws `Inconclusive` on a timeout, or if the node is in another
   * term.
   */
  async sendUntilResponse(previous: number, upTo = this.lastIndex): Promise<RpcResponse> {
    const { time, judge } = this.#harness;
    const response = await time.retryUntil(() => this.send(previous, upTo));
    judge.throwIfViolated();
    if (response?.term === this.term) return response;
    const precondition = `n1 responds to its leader ${this.name}`;
    if (response !== undefined)
      throw new Inconclusive(
        precondition,
        `the response was from another term (${describeResponse(response)})`,
      );
    throw new Inconclusive(
      precondition,
      `there was no response for ${time.livenessTimeoutMs} ms`,
      'takes-entries',
    );
  }

  /**
   * Sends one AppendEntries with the entries after `previous` up to `upTo`. Resolves with undefined on a
   * timeout.
   */
  send(
    previous: number,
    upTo = this.lastIndex,
    commitIndex = this.commitIndex,
    isHeartbeat = false,
  ): Promise<RpcResponse | undefined> {
    const request = this.log.appendOf(this.term, previous, upTo - previous, commitIndex);
    return this.#transport.call(this.name, request, undefined, isHeartbeat);
  }

  /**
   * Sends an empty AppendEntries at `matchIndex`, as a dedicated heartbeat message if the protocol has one.
   */
  sendHeartbeat(commitIndex = this.commitIndex): Promise<RpcResponse | undefined> {
    return this.send(this.matchIndex, this.matchIndex, commitIndex, true);
  }

  async #sendHeartbeats(): Promise<void> {
    while (!this.#isStopped) {
      this.#heartbeatTimesMs.push(this.#harness.time.nowMs);
      this.#transport.sendHeartbeat(this).catch(ignoreTestEnd);
      await this.#harness.time.wait(heartbeatMs);
    }
  }
}
