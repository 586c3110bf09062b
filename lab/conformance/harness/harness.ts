/**
 * The single-node test harness: one real node, surrounded by fake peers and a client. Every conformance test
 * case runs in such a harness.
 */
import { isUpToDate } from '../../check/invariants/term-log.ts';
import type { ViolationError } from '../../check/invariants/violation.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { NodeStartError, type Cluster, type InputKind, type NodeExit } from '../../cluster/cluster.ts';
import { unsupportedDesignIn } from '../../cluster/unsupported-design.ts';
import type { Feature } from '../../formats/plan/features.ts';
import { guaranteesOf } from '../../formats/history/guarantees.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';
import { describeCrash } from '../api/describe-crash.ts';
import { attemptLog } from './attempt-log.ts';
import { isAppend, isCampaign, isPreVote, logEndIn, showsLeader } from './calls.ts';
import type { Inaction } from './citations.ts';
import { HarnessClient, isServed, wasSent } from './client.ts';
import type { Commands } from './commands.ts';
import { allDelivered } from './delivery.ts';
import { HarnessDisk } from './disk.ts';
import { HarnessEvidence } from './evidence.ts';
import { FakeLeader } from './fake-leader.ts';
import { FakeLog } from './fake-log.ts';
import { HarnessJudge } from './judge.ts';
import { requireEntry } from './log-end.ts';
import { completes, Inconclusive, provenViolation } from './outcome.ts';
import { FakePeers } from './peers.ts';
import type { NodeHabits, NodeProfile } from './profile.ts';
import { ReplayedWrites } from './replayed-writes.ts';
import { heartbeatMs, realNode, type HarnessSettings } from './settings.ts';
import { HarnessTime, type StallCounter } from './time.ts';
import { exitEvent } from './transcript.ts';
import { ruleOfStalledWrite } from '../api/stalled-write.ts';

export interface HarnessOptions {
  readonly cluster: Cluster;
  readonly settings: HarnessSettings;
  readonly profile: NodeProfile;
  readonly habits?: NodeHabits | undefined;
  /** True if the lab flushes every write for the node, so that a kill can replace a power cut. */
  readonly labSyncsWrites?: boolean | undefined;
  /** Measures how long the machine has stalled. Absent in the simulator. */
  readonly stalls?: StallCounter | undefined;
  /** See `TestCase.races`. */
  readonly inputOrder?: readonly InputKind[] | undefined;
  /** Stops the harness early. Pending waits then reject with `HarnessStopped`. */
  readonly signal?: AbortSignal | undefined;
}

/** How many of the node's last output lines are quoted when it crashes. */
const outputLines = 3;
/** Fewer lines are quoted if the headline would get longer than about two lines of a terminal. */
const quotedLengthMax = 160;
/**
 * Some nodes append entries at startup, without any client request. After this long without a new entry, the
 * harness assumes that all startup entries have been appended.
 */
const quietMs = 250;

export class Harness implements AsyncDisposable {
  readonly cluster: Cluster;
  /** The cluster's settings, except that `electionMs` covers the timeouts that the node really uses. */
  readonly settings: HarnessSettings;
  readonly habits: NodeHabits;
  /** Whether the node is a student's Raft inside the lab's bridge. Only there does the lab flush the writes. */
  readonly isCourseCode: boolean;
  readonly inputOrder: HarnessOptions['inputOrder'];
  readonly heartbeatMs = heartbeatMs;
  /** How long to wait for a client response that needs one round trip from the node to its peers. */
  readonly paceMs: number;
  readonly time: HarnessTime;
  readonly judge: HarnessJudge;
  readonly peers: FakePeers;
  readonly client: HarnessClient;
  readonly disk: HarnessDisk;
  readonly evidence = new HarnessEvidence();
  readonly replayed = new ReplayedWrites(this);
  commands: Commands;
  /** The features that the node lists in its status. */
  features: readonly Feature[];
  /** Whether the node is allowed to exit, because its disk rejects every write. */
  mayExit = false;
  /** Whether the node is allowed to ignore its peers, because it was removed from the cluster. */
  isRemoved = false;
  /** Whether a scenario has sent a commit index beyond the entries that the node was known to have. */
  hasSentCommitBeyondEntries = false;
  /** The number of the running step, counted from 1. A handwritten test case is a single step. */
  stepNumber = 1;
  #leader: FakeLeader | undefined;
  /**
   * Whether the node has become ready for clients since its last start. This matters only for a node that
   * must commit its own startup entries before it serves clients (`commands.hasOwnEntries`).
   */
  #isServing = false;
  readonly #startsMs: number[] = [];
  readonly #abortListener: Disposable | undefined;

  constructor(options: HarnessOptions) {
    const { cluster, profile, habits = {}, labSyncsWrites = false, stalls, signal } = options;
    const [min, max] = habits.electionMs ?? options.settings.electionMs;
    const settings = {
      ...options.settings,
      electionMs: [min, Math.max(max, options.settings.electionMs[1])] as const,
    };
    this.habits = habits;
    this.inputOrder = options.inputOrder;
    cluster.orderInputs?.(options.inputOrder);
    this.isCourseCode = labSyncsWrites;
    const { commands } = profile;
    this.cluster = cluster;
    this.settings = settings;
    this.commands = commands;
    this.features = profile.features;
    this.paceMs = profile.paceMs;
    this.time = new HarnessTime(
      cluster,
      settings.electionMs[1],
      { afterWait: () => this.judge.throwIfViolated(), inaction: () => this.inaction },
      stalls,
    );
    this.judge = new HarnessJudge(
      this.time,
      cluster.nodes.slice(0, settings.voters),
      commands,
      guaranteesOf(cluster),
    );
    this.peers = new FakePeers(this);
    this.client = new HarnessClient(this);
    this.disk = new HarnessDisk({
      cluster,
      time: this.time,
      judge: this.judge,
      evidence: this.evidence,
      labSyncsWrites,
    });
    const stop = (): void => this.time.end();
    if (signal?.aborted === true) stop();
    signal?.addEventListener('abort', stop);
    this.#abortListener = signal && { [Symbol.dispose]: () => signal.removeEventListener('abort', stop) };
  }

  /** The initial voters, including the node. */
  get voters(): NodeId[] {
    return [realNode, ...this.peers.voters];
  }

  /** What the node was last asked to do, and what it has done since. Cite it if the node has left something undone. */
  get inaction(): Inaction {
    return this.judge.activity.inaction;
  }

  /**
   * Starts the fake peers and the node.
   * @param isRestart true if the node's disk has the state of an earlier test case
   */
  async start({ isRestart = false } = {}): Promise<void> {
    this.cluster.onExit((exit) => this.#onExit(exit));
    await this.peers.listen();
    await this.#startNode();
    // If the node appends entries at startup, let it commit them now. Skip this for a test case that installs
    // a snapshot: the snapshot would contradict the startup entries, so the log must stay empty.
    const { hasOwnEntries, snapshot } = this.commands;
    if (!isRestart && hasOwnEntries && snapshot === undefined && this.peers.voters.length > 0)
      await this.#commitOwnEntries();
  }

  /**
   * Elects the node, lets it commit the entries that it appends at startup, and then deposes it. The
   * resulting log becomes `commands.first`, the prefix of every fake leader's log.
   */
  async #commitOwnEntries(): Promise<void> {
    this.judge.isLearning = true;
    for (const node of this.cluster.nodes) this.peers.follower(node).log.clear([]);
    await this.electNodeAndCommit('z', 'one');
    await this.#waitUntilQuiet();
    // The no-op entry of n2 overwrites any entry that the node appends from now on.
    const leader = await this.peers.whileIsolated(async () => {
      const next = this.lead('n2', this.peers.latestLog.copy());
      return next.append({ term: next.term, command: null }).commit();
    });
    this.commands = { ...this.commands, first: leader.log.since(1) };
    this.stopLeader();
    this.judge.isLearning = false;
    this.evidence.reset();
  }

  /**
   * Waits until the node, as leader, has committed its startup entries and serves a read. Until then, the
   * node may block client requests. If deposed before then, the node would also propose its startup entries
   * again.
   */
  async waitUntilServing(): Promise<void> {
    await this.time.succeeds(async () => (await this.client.read('z')).type === 'ok');
  }

  /** Waits until the node has stopped appending entries by itself. */
  async #waitUntilQuiet(): Promise<void> {
    for (let lastIndex = 0; lastIndex < this.peers.latestLog.last.index;) {
      lastIndex = this.peers.latestLog.last.index;
      await this.time.wait(quietMs);
    }
  }

  /**
   * Crashes the node and starts it again from its disk. Unlike a kill, a power cut discards unflushed data.
   */
  async restart(crash: 'power-cut' | 'kill' = 'power-cut'): Promise<void> {
    this.judge.hasRestored = true;
    await (crash === 'kill' ? this.disk.kill() : this.disk.cutPower());
    this.judge.messages.restarted();
    this.#isServing = false;
    await this.#startNode();
    this.judge.states.node = { ...this.judge.states.node, state: 'up' };
    this.judge.throwIfViolated();
  }

  /**
   * Makes a fake peer the leader, as if all fake peers had elected it and replicated its log. The leader
   * sends heartbeats until the next call of `lead`, `stopLeader` or `electNode`.
   * @param log the leader's log; by default only the entries that every log starts with
   */
  lead(name: NodeId, log = new FakeLog(this.commands.first), term = this.peers.newTerm()): FakeLeader {
    this.#leader?.stop();
    this.peers.elect(name, term, log);
    this.#leader = new FakeLeader(this, { name, term, log: log.copy() });
    return this.#leader;
  }

  /** Stops the heartbeats of the fake leader, if there is one. */
  stopLeader(): void {
    this.#leader?.stop();
    this.#leader = undefined;
  }

  /** Stops the fake leader and waits until the node has won an election. Returns the node's term. */
  async electNode(): Promise<number> {
    const leader = this.#leader;
    this.stopLeader();
    const since = this.peers.received.length;
    if (leader !== undefined && this.features.includes('transfer'))
      void this.peers.call(leader.name, { type: 'TimeoutNow', term: leader.term });
    const precondition = 'n1 starts an election, receives all votes, and becomes leader';
    const { term } = await this.peers
      .waitForRpc(precondition, showsLeader, {
        since,
        requiredBy: () => this.ruleRequiringElection(since),
        proves: () =>
          this.peers.rpcsSince(since).some((call) => this.hasWon(call.term))
            ? 'leader-serves'
            : this.peers.ruleOfSilence(since),
      })
      .catch((error: unknown) => {
        // The peers are right to refuse a candidate that reports an older log than it has acknowledged.
        const request = this.peers.rpcsSince(since).findLast(isCampaign);
        const index = leader?.matchIndex ?? 0;
        const acknowledged = { index, term: leader?.log.termAt(index) ?? 0 };
        if (
          error instanceof Inconclusive &&
          request !== undefined &&
          request.lastLogTerm < acknowledged.term
        ) {
          // The judge names the rule more precisely, but does not follow snapshots.
          this.judge.throwIfEntryLost(undefined);
          requireEntry(request, acknowledged, 'and so could not be elected');
        }
        throw error;
      });
    return term;
  }

  /** Like `electNode`, followed by a write, so that the node has committed an entry of its own term. */
  async electNodeAndCommit(key = 'y', value = 'one'): Promise<number> {
    const term = await this.electNode();
    await this.commit(key, value);
    return term;
  }

  /**
   * Commits a client write through the node, which must be leader. Throws `Inconclusive` unless the node
   * acknowledges the first attempt that reaches it.
   */
  async commit(key: string, value: string, request?: string): Promise<void> {
    if (this.commands.hasOwnEntries && !this.#isServing) await this.waitUntilServing();
    this.#isServing = true;
    const { peers } = this;
    const since = peers.received.length;
    const outcome = await this.time.retryUntil(
      () => this.client.write(key, value, request),
      // Retry while the request cannot be sent: some nodes open their client port only a while after they
      // become leader.
      (attempt) => this.mayExit || wasSent(attempt),
    );
    if (outcome.type === 'ok') return;
    // Overload can cost a correct node its leadership, but only briefly. The node is blamed only if retries
    // fail too.
    peers.deliveryFilter = allDelivered;
    const { timeout } = await this.time.retry(() => this.client.write(key, value, request), isServed);
    const seen = `the write failed (${outcome.error})`;
    const rule = ruleOfStalledWrite({
      value,
      appends: peers.rpcsSince(since).filter(isAppend),
      isOnMajority: (index) => peers.voters.every((peer) => peers.has(peer, index)),
      isRetry:
        request === undefined
          ? undefined
          : this.judge.responses.toClients.some((each) => each.request === request && each.outcome === 'ok'),
    });
    throw new Inconclusive('n1 commits a write as leader', seen, timeout, 'leader-serves', { proves: rule });
  }

  /** Reconnects all peers, then repeats the request until it succeeds or the liveness timeout expires. */
  retryUntilServed(request: () => Promise<ClientOutcome>): Promise<ClientOutcome> {
    this.peers.deliveryFilter = allDelivered;
    return this.time.retryUntil(request, isServed);
  }

  /** Whether a majority of the initial voters, which must still be the voters, has voted for the node in `term`. */
  hasWon(term: number): boolean {
    const votes = this.voters.filter((voter) => this.judge.messages.hasVoteOf(voter, term));
    return !this.judge.hasChangedVoters && 2 * votes.length > this.voters.length;
  }

  /**
   * Explains why the node should be leader by now: returns the liveness rule that requires it. Returns
   * undefined if the node could not have won an election, for example because too many peers have a newer
   * log.
   * @param since RPCs before this index of `peers.received` are ignored
   */
  ruleRequiringElection(since: number): RaftRuleName | undefined {
    const { peers } = this;
    const requests = peers.rpcsSince(since).filter(isCampaign);
    const last = requests.at(-1);
    if (last === undefined) return 'voters-campaign';
    const electors = peers.voters.filter((peer) => isUpToDate(logEndIn(last), peers.follower(peer).log.last));
    if (this.judge.hasChangedVoters || 2 * (electors.length + 1) <= this.settings.voters) return undefined;
    return requests.every(isPreVote) ? 'voters-campaign' : 'leader-serves';
  }

  /**
   * Throws `ViolationError` if the node has lost an acknowledged entry or left a client without a response.
   * Also throws if a response to a client or the operator contradicts the node's RPCs.
   */
  checkResponses(): Promise<void> {
    return this.judge.checkResponses(this.voters, this.settings.electionMs[0], guaranteesOf(this.cluster));
  }

  /**
   * Checks that the node does not hang. If the node has sent nothing since the last message or fault, a fake
   * leader is started. Throws `Inconclusive` if the node does not respond to that leader either.
   */
  async requireResponsive(): Promise<void> {
    if (this.mayExit || this.isRemoved) return;
    const precondition = 'n1 still responds at the end of the test case';
    const isAlive = this.evidence.watchForActivity();
    // Wait before starting a fake leader: most nodes send something unprompted, and a new leader could
    // trigger a bug that has nothing to do with this test case.
    const withinMs = this.settings.electionMs[1];
    if (await completes(this.time.until(precondition, isAlive, { withinMs }))) return;
    this.lead('n2', this.peers.latestLog);
    await this.time.until(precondition, isAlive);
  }

  /**
   * Returns what the node has printed in this harness, or undefined if the cluster has no log. Call this before
   * disposal, which closes the node's connections and so may cause exceptions.
   */
  async output(): Promise<string | undefined> {
    // The output is only shown, so a log that cannot be read must not change the result.
    const log = await this.cluster.log(realNode).catch(() => '');
    return attemptLog(log, this.#startsMs) || undefined;
  }

  /** Kills the node and wipes its disk, so that the cluster can be reused. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#abortListener?.[Symbol.dispose]();
    this.time.end();
    await this.peers[Symbol.asyncDispose]();
    await this.cluster.kill(realNode);
    await this.cluster.wipe(realNode);
  }

  /**
   * Starts the node, and drops the node's RPCs until the node is ready. Otherwise, on an overloaded machine,
   * the node could win an election before the test case continues. It would then commit entries that the next
   * fake leader does not have.
   */
  async #startNode(): Promise<void> {
    this.#startsMs.push(this.time.nowMs);
    try {
      await this.peers.whileIsolated(() => this.time.duringStart(() => this.cluster.start(realNode)));
    } catch (error) {
      if (error instanceof NodeStartError) this.judge.unmapped ??= unsupportedDesignIn(error.output);
      throw error;
    }
  }

  #onExit({ node, code, signal, output }: NodeExit): void {
    if (node !== realNode || this.time.isOver) return;
    this.judge.unmapped ??= unsupportedDesignIn(output);
    if (this.mayExit) return;
    const cause = signal === null ? `exited with code ${code}` : `was terminated by ${signal}`;
    this.judge.event(exitEvent);
    this.judge.violation ??= crashViolation(this.judge.activity.exit, `n1 ${cause}`, output);
  }
}

/** Returns the violation for a node that exited, with its panic or exception, or else the end of its output. */
export function crashViolation(exited: Inaction, description: string, output: string): ViolationError {
  const lines = output.trimEnd().split('\n').slice(-outputLines);
  const tails = lines.map((_, at) => lines.slice(at).join(' '));
  const tail = tails.find(({ length }) => length <= quotedLengthMax) ?? lines.at(-1) ?? '';
  return provenViolation(
    { exited },
    'n1 to keep running',
    describeCrash(realNode, output) ?? (tail === '' ? description : `${description}: ${tail}`),
    { filedUnder: 'runs-on' },
  );
}
