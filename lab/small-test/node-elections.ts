/** The elections of the node, and its messages as leader: the peers that they reach, and their votes. */
import type { AppendEntries, Call } from '../history/rpc.ts';
import type { NodeId } from '../links/links.ts';
import { askedNode } from '../rules/asked-cluster.ts';
import { isPreVote, isVoteRequest } from '../rules/moves.ts';
import { NotSetUp } from '../rules/outcome.ts';
import type { Fate } from '../rules/scene-peers.ts';
import { isQuorum, type Voting } from '../verdict/rules/quorums.ts';
import { isUpToDate } from '../verdict/rules/term-log.ts';
import { votingIn } from './member-changes.ts';
import { leaveToSteps } from './right-leader.ts';
import type { RightPeers } from './right-peers.ts';
import type { StepOf } from './steps.ts';

/** A right node leads within this time if the machine has time for it. */
const leadsWithinMs = 3_000;
const bringsUpToDateMs = 500;

/** The steps go on without an event that does not come about. */
function unlessLate(error: unknown): void {
  if (!(error instanceof NotSetUp)) throw error;
}

interface Electors {
  readonly by: readonly NodeId[];
  readonly against?: readonly NodeId[] | undefined;
  readonly late?: readonly NodeId[] | undefined;
}

export class NodeElections {
  /** As far as the peers know. */
  isLeading = false;
  /** Everybody votes for the node whenever it asks. */
  isFree = false;
  readonly #peers: RightPeers;
  /** The peers that hear the node. */
  #reached: ReadonlySet<NodeId>;
  /** Peers that answer the heartbeats of the node, and lose its entries. */
  #beating: ReadonlySet<NodeId> = new Set();
  /** Peers whose answers to entries arrive when the node is connected anew. */
  #slow: ReadonlySet<NodeId> = new Set();
  /** The peers that hear the node call an election. */
  #electors: ReadonlyMap<NodeId, Fate> | undefined;
  /** Peers whose answers arrive when the node asks for votes the next time. */
  #late: ReadonlySet<NodeId> = new Set();
  #askedTerm = 0;

  constructor(peers: RightPeers) {
    this.#peers = peers;
    this.#reached = peers.connected;
  }

  /** Whether the node can be elected, and commit, with those that it reaches. */
  get hasMajority(): boolean {
    return this.#isMajority((peer) => this.#reached.has(peer));
  }

  fateOf(to: NodeId, call: Call): Fate {
    this.#peers.compareWithCommits(call);
    const fate = this.#fateOf(to, call);
    if (fate !== 'lost' && !isPreVote(call)) this.#peers.hears(to, call);
    return fate;
  }

  #fateOf(to: NodeId, call: Call): Fate {
    if (this.isFree) {
      if (call.type === 'AppendEntries') this.#changes(call);
      return 'answered';
    }
    const isLate = this.#late.has(to);
    // All say whether they would vote for the node, so that it gets to ask.
    if (isPreVote(call)) return this.#electors === undefined ? 'lost' : isLate ? 'held' : 'answered';
    if (isVoteRequest(call)) {
      if (call.term > this.#askedTerm) this.#peers.release();
      this.#askedTerm = Math.max(this.#askedTerm, call.term);
      const fate = this.#electors?.get(to) ?? 'lost';
      if (fate === 'answered' && isLate) return 'held';
      // A peer of a later term answers with that.
      return fate === 'refused' && this.#peers.follower(to).term >= call.term ? 'answered' : fate;
    }
    if (call.type === 'AppendEntries') this.#changes(call);
    const isHeartbeat = call.type === 'AppendEntries' && call.entries.length === 0;
    if (!this.#reached.has(to)) return isHeartbeat && this.#beating.has(to) ? 'answered' : 'lost';
    return this.#slow.has(to) && !isHeartbeat ? 'held' : 'answered';
  }

  /** If the node leads, these get what they lack, which may be a snapshot. */
  async connect({
    to,
    beats = [],
    hears = [],
    late = [],
    open,
  }: Omit<StepOf<'connect'>, 'do'>): Promise<void> {
    const peers = this.#peers;
    peers.connected = new Set([...to, ...hears]);
    this.#reached = new Set(to);
    this.#beating = new Set(beats);
    this.#slow = new Set(late);
    peers.release();
    if (!this.isLeading || open === true) return;
    const { index } = peers.latestLog.last;
    const members = peers.peers.filter((peer) => to.includes(peer));
    const haveAll = (): boolean => members.every((peer) => peers.follower(peer).log.last.index >= index);
    await peers.time.until('n1 sends its log', haveAll, bringsUpToDateMs).catch(unlessLate);
  }

  async call({ by, against = [], late = [] }: Electors): Promise<void> {
    const peers = this.#peers;
    const since = peers.heard.length;
    const { leader } = peers;
    peers.retire();
    this.#electors = new Map([
      ...against.map((peer) => [peer, 'refused'] as const),
      ...by.map((peer) => [peer, 'answered'] as const),
    ]);
    // Without the others the node would not get to ask for votes.
    this.#late = new Set(this.#isMajority((peer) => !late.includes(peer)) ? late : []);
    const { isVoter } = this;
    // A leader hands over only to a voter that has its whole log.
    const hasAll = leader !== undefined && leader.matched >= leader.log.last.index;
    if (hasAll && isVoter && peers.lesson.features.includes('transfer') && peers.isConnected(leader.name))
      peers.call(leader.name, { type: 'TimeoutNow', term: leader.term }).catch(leaveToSteps);
    const heard = (isMeant: (call: Call) => boolean): Call | undefined =>
      peers.heard.slice(since).find(({ call }) => isMeant(call))?.call;
    try {
      const request = await peers.time.until(
        'n1 calls an election',
        () => heard(isVoteRequest) ?? heard((call) => isPreVote(call) && !this.canWin(call, peers.others)),
        isVoter ? leadsWithinMs : peers.settings.electionMs[1],
      );
      // A wrong node may lead without having won.
      const inTime = by.filter((peer) => !this.#late.has(peer));
      const withinMs = this.canWin(request, inTime) ? leadsWithinMs : 2 * peers.lesson.paceMs;
      const leads = ({ type, term }: Call): boolean =>
        (type === 'AppendEntries' || type === 'InstallSnapshot') && term >= request.term;
      await peers.time.until('n1 leads', () => heard(leads), withinMs);
      this.isLeading = true;
    } catch (error) {
      unlessLate(error);
    } finally {
      this.#electors = undefined;
      this.#late = new Set();
    }
  }

  /** The configuration by which the node goes, as far as is known. */
  get voting(): Voting {
    const { messages, peers } = this.#peers;
    return messages.votings.at(-1) ?? { voters: [askedNode, ...peers], outgoing: [] };
  }

  #isMajority(isIn: (peer: NodeId) => boolean): boolean {
    return isQuorum(this.voting, (voter) => voter === askedNode || isIn(voter));
  }

  get isVoter(): boolean {
    const { voters, outgoing } = this.voting;
    return voters.includes(askedNode) || outgoing.includes(askedNode);
  }

  /** Whether these peers are enough, and vote for a log such as that of the node. */
  canWin(asked: Call, by: readonly NodeId[]): boolean {
    if (asked.type !== 'RequestVote') return false;
    const log = { index: asked.lastLogIndex, term: asked.lastLogTerm };
    return this.#isMajority(
      (peer) => by.includes(peer) && isUpToDate(log, this.#peers.follower(peer).log.last),
    );
  }

  /** The node leads, and may go by a configuration from the moment on at which it has appended it. */
  #changes({ term, entries }: AppendEntries): void {
    const { messages } = this.#peers;
    const own = entries.flatMap((entry) =>
      entry.term === term && entry.configuration !== undefined ? [votingIn(entry.configuration)] : [],
    );
    const earlierVotings = new Set(messages.votings.map((voting) => JSON.stringify(voting)));
    const isNew = own.filter((voting) => !earlierVotings.has(JSON.stringify(voting)));
    if (isNew.length === 0) return;
    this.#peers.configured.push(...isNew);
    messages.votings = [...messages.votings, ...isNew];
  }
}
