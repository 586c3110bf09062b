/**
 * Executes the scenario steps `elect` and `connect`. Decides which peers receive the node's RPCs, and how the
 * peers vote.
 */
import type { Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import {
  isCampaign,
  isHeartbeat,
  isPreVote,
  isVoteRequest,
  logEndIn,
  ownConfigurationsIn,
  showsLeader,
} from '../harness/calls.ts';
import type { Delivery } from '../harness/delivery.ts';
import { completes, ignoreTestEnd } from '../harness/outcome.ts';
import { heartbeatMs, realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { isQuorum, type VoterConfig } from '../../check/invariants/quorums.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import { isVoterIn, voterConfigOf } from './configurations.ts';
import type { CorrectPeers } from './correct-peers.ts';
import type { StepOf } from './steps.ts';

/**
 * How long to wait for the node to win an election. The timeout is generous, to allow for an overloaded
 * machine.
 */
const electionWaitMs = 3_000;
/** How long to wait for the node to replicate its log to reconnected peers. */
const catchUpWaitMs = 500;

export class NodeElections {
  /** Whether the node is leader, as far as the peers have observed. */
  isLeading = false;
  /** If true, all RPCs of the node are delivered, so that it can be elected at any time. */
  isUnrestricted = false;
  readonly #peers: CorrectPeers;
  readonly #harness: Harness;
  /** The peers that receive the node's RPCs. */
  #reached: ReadonlySet<NodeId>;
  /** Peers that receive the node's heartbeats, but not its entries. */
  #heartbeatsOnly: ReadonlySet<NodeId> = new Set();
  /** Peers that delay their responses until the next `connect` step. Heartbeat responses are not delayed. */
  #slow: ReadonlySet<NodeId> = new Set();
  /**
   * For each peer, whether the node's vote request is delivered or refused. Set only during an `elect` step.
   */
  #electors: ReadonlyMap<NodeId, Delivery> | undefined;
  /** Peers whose votes are delayed until the node's next election. */
  #late: ReadonlySet<NodeId> = new Set();
  /** The highest term for which the node has requested votes. */
  #electionTerm = 0;

  constructor(peers: CorrectPeers) {
    this.#peers = peers;
    this.#harness = peers.harness;
    this.#reached = peers.connected;
  }

  /** Whether the node and the peers that it reaches form a quorum. */
  get hasMajority(): boolean {
    return this.#isMajority((peer) => this.#reached.has(peer));
  }

  deliveryOf(to: NodeId, call: Call): Delivery {
    const delivery = this.#chooseDelivery(to, call);
    if (delivery !== 'lost' && !isPreVote(call)) this.#peers.onReceived(to, call);
    return delivery;
  }

  #chooseDelivery(to: NodeId, call: Call): Delivery {
    this.#noteChanges(call);
    if (this.isUnrestricted) return 'delivered';
    const isLate = this.#late.has(to);
    // During an `elect` step all peers respond to pre-votes, so that the node proceeds to the real election.
    if (isPreVote(call)) return this.#electors === undefined ? 'lost' : isLate ? 'held' : 'delivered';
    if (isVoteRequest(call)) {
      if (call.term > this.#electionTerm) this.#harness.peers.release();
      this.#electionTerm = Math.max(this.#electionTerm, call.term);
      const delivery = this.#electors?.get(to) ?? 'lost';
      if (delivery === 'delivered' && isLate) return 'held';
      // A peer refuses its vote by pretending that it has voted for itself. A peer that is already in the
      // request's term may really have voted otherwise. Such a peer does not pretend, and handles the request
      // normally.
      return delivery === 'refused' && this.#harness.peers.follower(to).term >= call.term
        ? 'delivered'
        : delivery;
    }
    if (!this.#reached.has(to))
      return isHeartbeat(call) && this.#heartbeatsOnly.has(to) ? 'delivered' : 'lost';
    return this.#slow.has(to) && !isHeartbeat(call) ? 'held' : 'delivered';
  }

  /**
   * Changes which peers the node is connected to. If the node is leader, waits until the node has brought the
   * connected peers up to date.
   */
  async connect(step: Omit<StepOf<'connect'>, 'do'>): Promise<void> {
    const { to, beats = [], hears: inbound = [], late = [], open } = step;
    const { peers, time } = this.#harness;
    this.#peers.connected = new Set([...to, ...inbound]);
    this.#reached = new Set(to);
    this.#heartbeatsOnly = new Set(beats);
    this.#slow = new Set(late);
    peers.release();
    if (!this.isLeading || open === true) return;
    const { index } = peers.latestLog.last;
    const haveAll = (): boolean => peers.voters.every((peer) => !to.includes(peer) || peers.has(peer, index));
    // Continue after a timeout. The node is not required to finish replicating during this step.
    await completes(time.until('n1 sends its log', haveAll, { withinMs: catchUpWaitMs }));
  }

  /** Stops the fake leader, lets the node start an election, and waits for the election's result. */
  async runElection({ by, against = [], late = [] }: Omit<StepOf<'elect'>, 'do'>): Promise<void> {
    const peers = this.#peers;
    const since = this.#harness.peers.received.length;
    const leader = peers.connectedLeader;
    peers.stopLeader();
    this.#electors = new Map([
      ...against.map((peer) => [peer, 'refused'] as const),
      ...by.map((peer) => [peer, 'delivered'] as const),
    ]);
    // Delay the votes of the `late` peers only if the node has a quorum without them. Otherwise the node
    // would never win its pre-vote, and the real election would not start.
    this.#late = new Set(this.#isMajority((peer) => !late.includes(peer)) ? late : []);
    const isVoter = isVoterIn(this.#config, realNode);
    // A correct leader sends TimeoutNow only to a voter that has its whole log.
    if (leader?.isReplicated === true && isVoter && this.#harness.features.includes('transfer'))
      peers.call(leader.name, { type: 'TimeoutNow', term: leader.term }).catch(ignoreTestEnd);
    try {
      // The steps continue even if the node does not win.
      if (await completes(this.#untilLeading(since, by, isVoter))) this.isLeading = true;
    } finally {
      this.#electors = undefined;
      this.#late = new Set();
    }
  }

  async #untilLeading(since: number, by: readonly NodeId[], isVoter: boolean): Promise<void> {
    const { peers, time, settings, paceMs } = this.#harness;
    const { others } = this.#peers;
    const isHopeless = (call: Call): boolean => isPreVote(call) && !this.#canWin(call, others);
    const request = await time.until(
      'n1 starts an election',
      () => peers.rpcsSince(since).find(isVoteRequest) ?? peers.rpcsSince(since).find(isHopeless),
      { withinMs: isVoter ? electionWaitMs : settings.electionMs[1] },
    );
    // Wait briefly even if the node cannot win, because a faulty node may act as leader anyway.
    const inTime = by.filter((peer) => !this.#late.has(peer));
    const withinMs = this.#canWin(request, inTime) ? electionWaitMs : 2 * paceMs;
    await peers.waitForRpc('n1 leads', (call) => showsLeader(call) && call.term >= request.term, {
      since,
      withinMs,
    });
    // In real time the first RPCs of a leader arrive one by one. The next step must not cut off some of them by chance.
    const hasReceived = (peer: NodeId): boolean =>
      !this.#reached.has(peer) ||
      peers.received.slice(since).some(({ to, call }) => to === peer && showsLeader(call));
    await completes(
      time.until('n1 contacts its peers', () => peers.voters.every(hasReceived), { withinMs: heartbeatMs }),
    );
  }

  /** The latest voter configuration that the node is known to have. */
  get #config(): VoterConfig {
    return this.#harness.judge.messages.voterConfigs.at(-1) ?? { voters: this.#harness.voters, outgoing: [] };
  }

  #isMajority(isIn: (peer: NodeId) => boolean): boolean {
    return isQuorum(this.#config, (voter) => voter === realNode || isIn(voter));
  }

  /**
   * Returns whether the node would win the election if the peers in `by` received its vote request. A peer
   * votes for the node only if the node's log is at least as up to date as the peer's.
   */
  #canWin(request: Call, by: readonly NodeId[]): boolean {
    if (!isCampaign(request)) return false;
    const { peers } = this.#harness;
    const end = logEndIn(request);
    return this.#isMajority((peer) => by.includes(peer) && isUpToDate(end, peers.follower(peer).log.last));
  }

  /**
   * Records the configurations that the node has appended as leader. A leader is allowed to use a
   * configuration before it is committed.
   */
  #noteChanges(call: Call): void {
    const own = ownConfigurationsIn(call).map(([, configuration]) => voterConfigOf(configuration));
    if (own.length === 0) return;
    const knownConfigs = new Set(
      this.#harness.judge.messages.voterConfigs.map((config) => JSON.stringify(config)),
    );
    this.#peers.addVoterConfigs(...own.filter((config) => !knownConfigs.has(JSON.stringify(config))));
  }
}
