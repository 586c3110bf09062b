/** One real node among peers that the lab plays. Questions and small tests act and look through its parts. */
import type { Cluster, NodeExit } from '../../cluster/cluster.ts';
import type { Feature } from '../../formats/history/features.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Outcome } from '../../run/client/outcome.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import { isCampaign, isPreVote, logEndIn, showsLeader } from './calls.ts';
import type { Commands } from './commands.ts';
import { allDelivered } from './delivery.ts';
import { RuleBreach, comesAbout, NotSetUp, type OwedRule } from './outcome.ts';
import { FakeLeader } from './fake-leader.ts';
import { FakeLog } from './fake-log.ts';
import { HarnessClient, wasSent } from './client.ts';
import { HarnessDisk } from './disk.ts';
import { SceneEvidence } from './evidence.ts';
import { SceneJudge } from './judge.ts';
import { FakePeers } from './peers.ts';
import { heartbeatMs, realNode, type HarnessSettings } from './settings.ts';
import { HarnessTime } from './time.ts';

export type HarnessOptions = Pick<Harness, 'cluster' | 'settings' | 'commands' | 'features'> & {
  /** As in `LoneNode`. */
  readonly labSyncsWrites?: boolean | undefined;
  /** Ends the scene early: its waits then reject with `SceneOver`. */
  readonly signal?: AbortSignal | undefined;
};

export const outputLines = 3;
/** A service that has written nothing for so long has written all that it writes by itself. */
const quietMs = 250;

export class Harness implements AsyncDisposable {
  readonly cluster: Cluster;
  readonly settings: HarnessSettings;
  readonly heartbeatMs = heartbeatMs;
  readonly time: HarnessTime;
  readonly judge: SceneJudge;
  readonly peers: FakePeers;
  readonly client: HarnessClient;
  readonly disk: HarnessDisk;
  readonly evidence = new SceneEvidence();
  commands: Commands;
  /** The features that the node lists in its status. */
  features: readonly Feature[];
  /** Whether the node may end, since its disk refuses every write. */
  mayEnd = false;
  /** Whether the node may ignore its peers, since it was removed from the cluster. */
  isRemoved = false;
  #leader: FakeLeader | undefined;
  /** Whether a service that writes entries of its own when it starts has committed them. */
  #serves = false;
  readonly #abortListener: Disposable | undefined;

  constructor({ cluster, settings, commands, features, labSyncsWrites = false, signal }: HarnessOptions) {
    this.cluster = cluster;
    this.settings = settings;
    this.commands = commands;
    this.features = features;
    this.time = new HarnessTime(cluster, settings.electionMs[1], () => this.judge.throwBreach());
    this.judge = new SceneJudge(this.time, cluster.nodes.slice(0, settings.voters), commands.first.length);
    this.peers = new FakePeers(this);
    this.client = new HarnessClient(this);
    this.disk = new HarnessDisk({ cluster, judge: this.judge, evidence: this.evidence, labSyncsWrites });
    const end = (): void => this.time.end();
    if (signal?.aborted === true) end();
    signal?.addEventListener('abort', end);
    this.#abortListener = signal && { [Symbol.dispose]: () => signal.removeEventListener('abort', end) };
  }

  /** The node and the voters beside it, at the beginning. */
  get voters(): NodeId[] {
    return [realNode, ...this.peers.voters];
  }

  /** Starts the node. */
  async begin(): Promise<void> {
    this.cluster.onExit((exit) => this.#onExit(exit));
    await this.peers.play();
    await this.#start();
    // A snapshot would contradict what the node has committed.
    const { hasOwnEntries, snapshot } = this.commands;
    if (hasOwnEntries && snapshot === undefined && this.peers.voters.length > 0) await this.#prepare();
  }

  /** The node leads until it has written its own entries. Then n2 leads, and all logs begin with these. */
  async #prepare(): Promise<void> {
    this.judge.isLearning = true;
    for (const node of this.cluster.nodes) this.peers.follower(node).log.clear([]);
    await this.letLeadAndCommit('z', 'one');
    await this.untilQuiet();
    // The entry of n2 ends everything that the node begins from now on.
    const leader = await this.peers.unheard(async () => {
      const next = this.lead('n2', this.peers.latestLog.copy());
      return next.append({ term: next.term, command: null }).commit();
    });
    this.commands = { ...this.commands, first: leader.log.since(1) };
    this.leaveAlone();
    this.judge.isLearning = false;
    this.evidence.reset();
  }

  /**
   * For a leading node that has entries of its own. Until it serves clients it may hold their requests, and it
   * tries its own entries again if it has lost its leadership.
   */
  async untilServed(): Promise<void> {
    await this.time.succeeds(async () => (await this.client.read('z')).type === 'ok');
  }

  /** Until the node writes no more entries of its own. */
  async untilQuiet(): Promise<void> {
    for (let end = 0; end < this.peers.latestLog.last.index;) {
      end = this.peers.latestLog.last.index;
      await this.time.wait(quietMs);
    }
  }

  /** The power of the node's machine fails, and the node is started again from its disk. */
  async restart(): Promise<void> {
    this.judge.hasRestored = true;
    await this.disk.cutPower();
    this.judge.messages.restarted();
    this.#serves = false;
    await this.#start();
    this.judge.throwBreach();
  }

  /**
   * A peer leads: it was elected by the others, and they have its log. It sends heartbeats until another one
   * leads, or the node.
   * @param log in place of the entries that every log begins with
   */
  lead(peer: NodeId, log = new FakeLog(this.commands.first), term = this.peers.newTerm()): FakeLeader {
    this.#leader?.stop();
    this.peers.elect(peer, term, log);
    this.#leader = new FakeLeader(this, peer, term, log.copy());
    return this.#leader;
  }

  /** No peer leads any more. */
  leaveAlone(): void {
    this.#leader?.stop();
    this.#leader = undefined;
  }

  /**
   * The peers elect the node, and its log becomes theirs.
   * @returns the term in which it leads
   */
  async letLead(): Promise<number> {
    const leader = this.#leader;
    this.leaveAlone();
    const since = this.peers.heard.length;
    if (leader !== undefined && this.features.includes('transfer'))
      void this.peers.call(leader.name, { type: 'TimeoutNow', term: leader.term });
    const step = 'n1 calls an election, gets all votes, and leads';
    const { term } = await this.peers.hear(step, showsLeader, {
      since,
      owed: () => this.owedElection(since),
    });
    return term;
  }

  /** The node leads, and an entry of its term is committed: this write. */
  async letLeadAndCommit(key = 'y', value = 'one'): Promise<number> {
    const term = await this.letLead();
    await this.commit(key, value);
    return term;
  }

  /** A client writes, once. Throws `NotSetUp` unless the write is acknowledged. */
  async commit(key: string, value: string, request?: string): Promise<void> {
    if (this.commands.hasOwnEntries && !this.#serves) await this.untilServed();
    this.#serves = true;
    const outcome = await this.time.repeated(
      () => this.client.write(key, value, request),
      // Some services open their port for clients a while after they have begun to lead.
      (sent) => this.mayEnd || wasSent(sent),
    );
    if (outcome.type === 'ok') return;
    // A busy machine may cost a right node its leadership, and then it serves again soon.
    const again = await this.served(() => this.client.write(key, value, request));
    const owed = again.type === 'ok' ? undefined : 'leader-serves';
    throw new NotSetUp('n1 leads and commits a write', `it was answered ${outcome.error}`, owed);
  }

  /** All peers answer, and the request is repeated for long, until it is served. */
  served(request: () => Promise<Outcome>): Promise<Outcome> {
    this.peers.fate = allDelivered;
    return this.time.repeated(request, ({ type }) => type === 'ok');
  }

  /** The rule by which the node had to lead by now. It need not if the logs of the others are newer than its own. */
  owedElection(since: number): OwedRule {
    const { peers } = this;
    const requests = peers.callsSince(since).filter(isCampaign);
    const last = requests.at(-1);
    if (last === undefined) return 'voters-campaign';
    const electors = peers.voters.filter((peer) => isUpToDate(logEndIn(last), peers.follower(peer).log.last));
    if (this.judge.hasOtherVoters || 2 * (electors.length + 1) <= this.settings.voters) return undefined;
    return requests.every(isPreVote) ? 'voters-campaign' : 'elected-by-quorum';
  }

  /** Holds what the node told its peers, its clients and an operator against the messages. */
  judgePromises(): Promise<void> {
    return this.judge.judgePromises(this.voters, this.settings.electionMs[0]);
  }

  /** Throws `NotSetUp` if the node has been silent since its last input, and ignores a new leader too. */
  async requireResponsive(): Promise<void> {
    if (this.mayEnd || this.isRemoved) return;
    const step = 'n1 still responds at the end of the test case';
    const isAlive = this.evidence.watchForSignOfLife();
    // Most nodes send something by themselves. A new leader could expose bugs that other test cases are about.
    if (await comesAbout(this.time.until(step, isAlive, { withinMs: this.settings.electionMs[1] }))) return;
    this.lead('n2', this.peers.latestLog);
    await this.time.until(step, isAlive);
  }

  /** The next scene in this cluster finds an empty disk. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#abortListener?.[Symbol.dispose]();
    this.time.end();
    await this.peers[Symbol.asyncDispose]();
    await this.cluster.kill(realNode);
    await this.cluster.wipe(realNode);
  }

  /**
   * Nobody hears the node until the question goes on. On a busy machine it could otherwise be elected before,
   * and commit entries that the next leader of the scene lacks.
   */
  #start(): Promise<void> {
    return this.peers.unheard(() => this.cluster.start(realNode));
  }

  #onExit({ node, code, signal, output }: NodeExit): void {
    if (node !== realNode || this.mayEnd || this.time.isOver) return;
    const how = signal === null ? `with exit code ${code}` : `by ${signal}`;
    this.judge.breach ??= new RuleBreach(
      'a node that runs on',
      `n1 ended ${how}: ${output.split('\n').slice(-outputLines).join(' ')}`,
    );
  }
}
