/** One real node among peers that the lab plays. Questions act and look through it. */
import type { Cluster, NodeExit } from '../cluster/cluster.ts';
import type { Feature } from '../history/features.ts';
import type { NodeId } from '../links/links.ts';
import type { Outcome } from '../run/client/outcome.ts';
import { isUpToDate } from '../verdict/rules/term-log.ts';
import { askedNode, heartbeatMs, type AskedCluster } from './asked-cluster.ts';
import type { Commands } from './commands.ts';
import { Broken, NotSetUp, type Owed } from './outcome.ts';
import { PlayedLeader } from './played-leader.ts';
import { PlayedLog } from './played-log.ts';
import { untilQuiet, untilServed } from './own-entries.ts';
import { SceneClient } from './scene-client.ts';
import { ScenePeers } from './scene-peers.ts';

export interface SceneParts {
  readonly cluster: Cluster;
  readonly settings: AskedCluster;
  readonly commands: Commands;
  readonly features: readonly Feature[];
}

const outputLines = 3;

export class Scene extends ScenePeers {
  readonly heartbeatMs = heartbeatMs;
  readonly client = new SceneClient(this);
  /** The features that the node lists in its status. */
  features: readonly Feature[];
  /** Whether the node may end, since its disk refuses every write. */
  mayEnd = false;
  #leader: PlayedLeader | undefined;
  /** Whether a service that writes entries of its own when it starts has committed them. */
  #serves = false;

  constructor({ cluster, settings, commands, features }: SceneParts) {
    super(cluster, settings, commands);
    this.features = features;
  }

  /** Starts the node. */
  async begin(): Promise<void> {
    this.cluster.onExit((exit) => this.#exited(exit));
    await this.play();
    await this.#start();
    // A snapshot would contradict what the node has committed.
    const { hasOwnEntries, snapshot } = this.commands;
    if (hasOwnEntries && snapshot === undefined && this.peers.length > 0) await this.#prepare();
  }

  /** The node leads until it has written its own entries. Then n2 leads, and all logs begin with these. */
  async #prepare(): Promise<void> {
    this.isLearning = true;
    for (const node of this.cluster.nodes) this.follower(node).log.clear([]);
    await this.letLead();
    await this.commit('z', 'one');
    await untilQuiet(this);
    // The entry of n2 ends everything that the node begins from now on.
    const leader = await this.unheard(async () => {
      const next = this.lead('n2', this.latestLog.copy());
      return next.append({ term: next.term, command: null }).commit();
    });
    this.commands = this.commands.after(leader.log.since(1));
    this.leaveAlone();
    this.isLearning = false;
  }

  /** The power of the node's machine fails, and the node is started again from its disk. */
  async restart(): Promise<void> {
    this.event('n1 loses its power, and is started again');
    this.hasRestored = true;
    await this.cluster.cutPower(askedNode);
    this.messages.restarted();
    this.#serves = false;
    await this.#start();
    this.throwBreach();
  }

  /**
   * A peer leads: it was elected by the others, and they have its log. It sends heartbeats until another one
   * leads, or the node.
   * @param log in place of the entries that every log begins with
   */
  lead(peer: NodeId, log = new PlayedLog(this.commands.first), term = this.newTerm()): PlayedLeader {
    this.#leader?.stop();
    this.elect(peer, term, log);
    this.#leader = new PlayedLeader(this, peer, term, log.copy());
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
    const since = this.heard.length;
    if (leader !== undefined && this.features.includes('transfer'))
      void this.call(leader.name, { type: 'TimeoutNow', term: leader.term });
    const { call } = await this.hear(
      'n1 calls an election, gets all votes, and leads',
      (_, { type }) => type === 'AppendEntries' || type === 'InstallSnapshot',
      { since, owed: () => this.owedElection(since) },
    );
    return call.term;
  }

  /** The node leads, and an entry of its term is committed: this write. */
  async letLeadAndCommit(key = 'y', value = 'one'): Promise<number> {
    const term = await this.letLead();
    await this.commit(key, value);
    return term;
  }

  /** A client writes, once. Throws `NotSetUp` unless the write is acknowledged. */
  async commit(key: string, value: string, request?: string): Promise<void> {
    if (this.commands.hasOwnEntries && !this.#serves) await untilServed(this);
    this.#serves = true;
    const outcome = await this.time.repeated(
      () => this.client.write(key, value, request),
      // Some services open their port for clients a while after they have begun to lead.
      (sent) => this.mayEnd || sent.type !== 'fail' || sent.error !== 'not-sent',
    );
    if (outcome.type === 'ok') return;
    // A busy machine may cost a right node its leadership, and then it serves again soon.
    const again = await this.served(() => this.client.write(key, value, request));
    const owed = again.type === 'ok' ? undefined : 'leader-serves';
    throw new NotSetUp('n1 leads and commits a write', `it was answered ${outcome.error}`, owed);
  }

  /** All peers answer, and the request is repeated for long, until it is served. */
  served(request: () => Promise<Outcome>): Promise<Outcome> {
    this.fate = () => 'answered';
    return this.time.repeated(request, ({ type }) => type === 'ok');
  }

  /** The rule by which the node had to lead by now. It need not if the logs of the others are newer than its own. */
  owedElection(since: number): Owed {
    const requests = this.heard.slice(since).flatMap(({ call }) => (call.type === 'RequestVote' ? call : []));
    const last = requests.at(-1);
    if (last === undefined) return 'voters-campaign';
    const end = { index: last.lastLogIndex, term: last.lastLogTerm };
    const electors = this.peers.filter((peer) => isUpToDate(end, this.follower(peer).log.last));
    if (this.hasOtherVoters || 2 * (electors.length + 1) <= this.settings.voters) return undefined;
    return requests.every(({ preVote }) => preVote === true) ? 'voters-campaign' : 'elected-by-quorum';
  }

  /**
   * Nobody hears the node until the question goes on. On a busy machine it could otherwise be elected before,
   * and commit entries that the next leader of the scene lacks.
   */
  #start(): Promise<void> {
    return this.unheard(() => this.cluster.start(askedNode));
  }

  #exited({ node, code, signal, output }: NodeExit): void {
    if (node !== askedNode || this.mayEnd || this.time.isOver) return;
    const how = signal === null ? `with exit code ${code}` : `by ${signal}`;
    this.breach ??= new Broken(
      'a node that runs on',
      `n1 ended ${how}: ${output.split('\n').slice(-outputLines).join(' ')}`,
    );
  }
}
