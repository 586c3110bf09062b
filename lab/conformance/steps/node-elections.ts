/** The elections of the node, and its messages as leader: the peers that they reach, and their votes. */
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
import { comesAbout, inBackground } from '../harness/outcome.ts';
import { realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { isQuorum, type VoterConfig } from '../../check/invariants/quorums.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import { isVoterIn, votingIn } from './configurations.ts';
import type { RightPeers } from './correct-peers.ts';
import type { StepOf } from './steps.ts';

/** A right node leads within this time if the machine has time for it. */
const leadsWithinMs = 3_000;
const bringsUpToDateMs = 500;

export class NodeElections {
  /** As far as the peers know. */
  isLeading = false;
  /** Everybody votes for the node whenever it asks. */
  isFree = false;
  readonly #peers: RightPeers;
  readonly #harness: Harness;
  /** The peers that hear the node. */
  #reached: ReadonlySet<NodeId>;
  /** Peers that answer the heartbeats of the node, and lose its entries. */
  #beating: ReadonlySet<NodeId> = new Set();
  /** Peers whose answers to entries arrive when the node is connected anew. */
  #slow: ReadonlySet<NodeId> = new Set();
  /** The peers that hear the node call an election. */
  #electors: ReadonlyMap<NodeId, Delivery> | undefined;
  /** Peers whose answers arrive when the node asks for votes the next time. */
  #late: ReadonlySet<NodeId> = new Set();
  #askedTerm = 0;

  constructor(peers: RightPeers) {
    this.#peers = peers;
    this.#harness = peers.harness;
    this.#reached = peers.connected;
  }

  /** Whether the node can be elected, and commit, with those that it reaches. */
  get hasMajority(): boolean {
    return this.#isMajority((peer) => this.#reached.has(peer));
  }

  fateOf(to: NodeId, call: Call): Delivery {
    this.#peers.compareWithCommits(call);
    const fate = this.#fateOf(to, call);
    if (fate !== 'lost' && !isPreVote(call)) this.#peers.hears(to, call);
    return fate;
  }

  #fateOf(to: NodeId, call: Call): Delivery {
    this.#noteChanges(call);
    if (this.isFree) return 'answered';
    const isLate = this.#late.has(to);
    // All say whether they would vote for the node, so that it gets to ask.
    if (isPreVote(call)) return this.#electors === undefined ? 'lost' : isLate ? 'held' : 'answered';
    if (isVoteRequest(call)) {
      if (call.term > this.#askedTerm) this.#harness.peers.release();
      this.#askedTerm = Math.max(this.#askedTerm, call.term);
      const fate = this.#electors?.get(to) ?? 'lost';
      if (fate === 'answered' && isLate) return 'held';
      // A peer of a later term answers with that.
      return fate === 'refused' && this.#harness.peers.follower(to).term >= call.term ? 'answered' : fate;
    }
    if (!this.#reached.has(to)) return isHeartbeat(call) && this.#beating.has(to) ? 'answered' : 'lost';
    return this.#slow.has(to) && !isHeartbeat(call) ? 'held' : 'answered';
  }

  /** If the node leads, these get what they lack, which may be a snapshot. */
  async connect(step: Omit<StepOf<'connect'>, 'do'>): Promise<void> {
    const { to, beats = [], hears = [], late = [], open } = step;
    const { peers, time } = this.#harness;
    this.#peers.connected = new Set([...to, ...hears]);
    this.#reached = new Set(to);
    this.#beating = new Set(beats);
    this.#slow = new Set(late);
    peers.release();
    if (!this.isLeading || open === true) return;
    const { index } = peers.latestLog.last;
    const haveAll = (): boolean => peers.voters.every((peer) => !to.includes(peer) || peers.has(peer, index));
    // The steps go on also if they do not.
    await comesAbout(time.until('n1 sends its log', haveAll, { withinMs: bringsUpToDateMs }));
  }

  async call({ by, against = [], late = [] }: Omit<StepOf<'elect'>, 'do'>): Promise<void> {
    const peers = this.#peers;
    const since = this.#harness.peers.heard.length;
    const leader = peers.connectedLeader;
    peers.retire();
    this.#electors = new Map([
      ...against.map((peer) => [peer, 'refused'] as const),
      ...by.map((peer) => [peer, 'answered'] as const),
    ]);
    // Without the others the node would not get to ask for votes.
    this.#late = new Set(this.#isMajority((peer) => !late.includes(peer)) ? late : []);
    const isVoter = isVoterIn(this.#voting, realNode);
    // A leader hands over only to a voter that has its whole log.
    if (leader?.hasSentAll === true && isVoter && peers.lesson.features.includes('transfer'))
      peers.call(leader.name, { type: 'TimeoutNow', term: leader.term }).catch(inBackground);
    try {
      // The steps go on also if it does not lead.
      if (await comesAbout(this.#untilLeading(since, by, isVoter))) this.isLeading = true;
    } finally {
      this.#electors = undefined;
      this.#late = new Set();
    }
  }

  async #untilLeading(since: number, by: readonly NodeId[], isVoter: boolean): Promise<void> {
    const { peers, time, settings } = this.#harness;
    const { others, lesson } = this.#peers;
    const isHopeless = (call: Call): boolean => isPreVote(call) && !this.#canWin(call, others);
    const request = await time.until(
      'n1 calls an election',
      () => peers.callsSince(since).find(isVoteRequest) ?? peers.callsSince(since).find(isHopeless),
      { withinMs: isVoter ? leadsWithinMs : settings.electionMs[1] },
    );
    // A wrong node may lead without having won.
    const inTime = by.filter((peer) => !this.#late.has(peer));
    const withinMs = this.#canWin(request, inTime) ? leadsWithinMs : 2 * lesson.paceMs;
    await peers.hear('n1 leads', (call) => showsLeader(call) && call.term >= request.term, {
      since,
      withinMs,
    });
  }

  /** The configuration by which the node goes, as far as is known. */
  get #voting(): VoterConfig {
    return this.#harness.judge.messages.votings.at(-1) ?? { voters: this.#harness.voters, outgoing: [] };
  }

  #isMajority(isIn: (peer: NodeId) => boolean): boolean {
    return isQuorum(this.#voting, (voter) => voter === realNode || isIn(voter));
  }

  /** Whether these peers are enough, and vote for a log such as that of the node. */
  #canWin(request: Call, by: readonly NodeId[]): boolean {
    if (!isCampaign(request)) return false;
    const { peers } = this.#harness;
    const end = logEndIn(request);
    return this.#isMajority((peer) => by.includes(peer) && isUpToDate(end, peers.follower(peer).log.last));
  }

  /** The node leads, and may go by a configuration from the moment on at which it has appended it. */
  #noteChanges(call: Call): void {
    const own = ownConfigurationsIn(call).map(([, configuration]) => votingIn(configuration));
    if (own.length === 0) return;
    const earlierVotings = new Set(
      this.#harness.judge.messages.votings.map((voting) => JSON.stringify(voting)),
    );
    this.#peers.addVotings(...own.filter((voting) => !earlierVotings.has(JSON.stringify(voting))));
  }
}
