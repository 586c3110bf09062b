/**
 * A fake peer that acts as leader. It sends heartbeats in the background, but sends entries only when the
 * test case tells it to.
 */
import type { NodeId } from '../../formats/history/history.ts';
import type { RpcResponse, LogEntry } from '../../formats/history/rpc.ts';
import { catchUp } from './catch-up.ts';
import type { Inaction } from './citations.ts';
import { entryFor, fillerWrite } from './commands.ts';
import type { FakeLog } from './fake-log.ts';
import { ignoreTestEnd, Inconclusive } from './outcome.ts';
import type { FakePeers, HarnessContext } from './peers.ts';
import { heartbeatMs } from './settings.ts';
import type { Timeout } from './witness.ts';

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
    sendHeartbeat: (leader) => leader.sendHeartbeat(),
  };
}

/** The maximum size of the entries in one AppendEntries. An entry above this size is sent on its own. */
const batchBytesMax = 2 ** 18;

export class FakeLeader {
  readonly name: NodeId;
  term: number;
  readonly log: FakeLog;
  /** The highest index of this log that the node has acknowledged. */
  matchIndex = 0;
  commitIndex = 0;
  /** While true, the leader sends no heartbeats. */
  isSilent = false;
  /** Sends the leader's snapshot again. Set once the leader has sent it for the first time. */
  resendSnapshot: (() => Promise<unknown>) | undefined;
  readonly heartbeatTimesMs: number[] = [];
  readonly #harness: LeaderContext;
  readonly #transport: LeaderTransport;
  #isStopped = false;
  /** The index before `nextIndex`: the end of the log at the election, or the last entry sent since. */
  #sentIndex: number;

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
    this.#sentIndex = log.last.index;
    harness.judge.states.leaders.set(name, this);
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

  /** As in `Harness`. */
  get inaction(): Inaction {
    return this.#harness.judge.activity.inaction;
  }

  stop(): void {
    this.#isStopped = true;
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
    return this.append(...values.map((value) => this.#harness.replayed.replay(this.term, key, value)));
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
    const timeout = await this.tryToReplicate();
    if (timeout === undefined) return this;
    throw new Inconclusive(
      `n1 accepts the entries of its leader ${this.name} up to index ${this.lastIndex}`,
      `it acknowledged them only up to index ${this.matchIndex}`,
      timeout,
      'takes-entries',
      { proves: 'takes-entries' },
    );
  }

  /**
   * Like `replicate`, but returns a `Timeout` if the node does not acknowledge the whole log. The leader may
   * append filler entries and start new terms in the process (see `catchUp`).
   */
  async tryToReplicate(): Promise<Timeout | undefined> {
    if (this.isReplicated) {
      // Any response will do, because some followers never report success for a request without entries.
      const response = await this.send(this.lastIndex, this.lastIndex, this.commitIndex, 'replication');
      this.#harness.judge.throwIfViolated();
      if (response === undefined) this.write(fillerWrite.key, fillerWrite.value);
      else if (response.term > this.term)
        throw new Inconclusive(
          `n1 follows its leader ${this.name}`,
          `it had moved on to term ${response.term}`,
        );
    }
    return catchUp(this.#harness, this);
  }

  /** Sends the entries after index `previous` that fit into one request, and updates `matchIndex`. */
  async sendBatch(previous: number): Promise<RpcResponse | undefined> {
    const { term } = this;
    const end = this.#endOfBatch(previous, this.lastIndex);
    // Some followers rely on their leader never to send a commit index beyond the entries of the request.
    const response = await this.send(previous, end, Math.min(this.commitIndex, end), 'replication');
    if (response?.success === true && response.term <= term)
      this.matchIndex = Math.max(this.matchIndex, Math.min(end, response.matchIndex ?? end));
    return response;
  }

  /** Lets the fake peers elect this leader again. Like any new leader, it knows nothing of the node's log. */
  startNewTerm(): void {
    const { peers, judge } = this.#harness;
    this.term = peers.newTerm();
    this.matchIndex = 0;
    peers.elect(this.name, this.term, this.log);
    judge.peerLeads(this.name, this.term);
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
   * Sets `matchIndex`. Use this if the node received the entries without `replicate`, such as in a snapshot.
   */
  markMatched(index: number): void {
    this.matchIndex = index;
  }

  /**
   * Sends one AppendEntries with the entries after `previous` up to `upTo`. Resolves with undefined on a
   * timeout.
   * @param purpose a `probe` tries to provoke a violation, so a failure always shows it
   */
  send(
    previous: number,
    upTo = this.lastIndex,
    commitIndex = this.commitIndex,
    purpose: 'probe' | 'replication' | 'heartbeat' = 'probe',
  ): Promise<RpcResponse | undefined> {
    this.#sentIndex = Math.max(this.#sentIndex, upTo);
    const request = this.log.appendOf(this.term, previous, upTo - previous, commitIndex);
    if (purpose === 'probe') this.#harness.judge.transcript.markProbe(request);
    return this.#transport.call(this.name, request, undefined, purpose === 'heartbeat');
  }

  /**
   * Sends an empty AppendEntries, as a dedicated heartbeat message if the protocol has one. It follows the last
   * entry sent. At an earlier index it would act like a delayed request, and a node that mishandles those would
   * fail test cases about other rules.
   */
  sendHeartbeat(): Promise<RpcResponse | undefined> {
    const previous = Math.max(this.#sentIndex, this.matchIndex);
    return this.send(previous, previous, Math.min(this.commitIndex, this.matchIndex), 'heartbeat');
  }

  async #sendHeartbeats(): Promise<void> {
    while (!this.#isStopped) {
      this.heartbeatTimesMs.push(this.#harness.time.nowMs);
      if (!this.isSilent) this.#transport.sendHeartbeat(this).catch(ignoreTestEnd);
      await this.#harness.time.wait(heartbeatMs);
    }
  }
}
