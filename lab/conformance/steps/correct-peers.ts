/**
 * Drives the fake peers so that they follow Raft for any sequence of steps. A peer becomes leader only with a
 * quorum of votes, and commits an entry only when a quorum has stored it. Shrinking can therefore remove any
 * step without making the peers faulty.
 */
import type { RpcResponse, Call, Configuration } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { urgentVoteRequest } from '../harness/request-vote.ts';
import type { FakePeers } from '../harness/peers.ts';
import { realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { isQuorum, type VoterConfig } from '../../check/invariants/quorums.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import { ClientHistory } from './client-history.ts';
import { isVoterIn, voterConfigOf } from './configurations.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import { findLostEntry } from '../harness/log-end.ts';
import { Replicator, withSafeCommitIndex } from './replicator.ts';
import { StalledDisk } from './stalled-disk.ts';
import type { Receivers, StepOf } from './steps.ts';

/** An uncommitted write of a fake leader. */
interface OpenWrite {
  readonly index: number;
  readonly term: number;
  readonly end: ReturnType<ClientHistory['invoke']>;
}

/** How long to wait for the node's vote, on top of the node's usual response time (`harness.paceMs`). */
const voteMs = 150;
/**
 * As leader, the node may serve lease reads for one minimum election timeout after its last acknowledged
 * heartbeat. The peers wait for this lease to expire before they elect another leader. They multiply the wait
 * by this factor, to allow for clock drift.
 */
const leaseFactor = 1.2;
/**
 * The maximum number of attempts to replicate an append, each with a new fake leader. An attempt fails if the
 * node's election timer fires, because the node's higher term makes the fake leader step down.
 */
const appendTries = 3;

export class CorrectPeers {
  readonly harness: Harness;
  readonly history = new ClientHistory(() => this.harness.time.nowMs);
  /** All fake peers, including those that are not voters yet. */
  readonly others: readonly NodeId[];
  /** The replication state of the current fake leader, if there is one. */
  replicator: Replicator | undefined;
  isNodePaused = false;
  /** Whether fake leaders send duplicate and reordered AppendEntries. Set by the step `echo`. */
  echoes = false;
  /**
   * The peer to which the node has sent TimeoutNow. This peer can be elected before the node's lease expires.
   */
  successor: NodeId | undefined;
  /** All voter configurations so far. */
  readonly voterConfigs: VoterConfig[];
  /** The peers whose messages reach the node. Messages from the node to these peers may still be dropped. */
  connected: ReadonlySet<NodeId>;
  /** The previous fake leader, which may not know yet that it was deposed. */
  formerLeader: FakeLeader | undefined;
  /** How often the node has rejected every request with which a leader could bring it up to date. */
  rejectedCatchUps = 0;
  readonly disk: StalledDisk;
  readonly #fakes: FakePeers;
  #openWrites: OpenWrite[] = [];
  /** The index in `commands.writes` of the next unused write. */
  #nextWrite = 0;
  /** For each term, the peer that the node voted for. */
  readonly #votesOfNode = new Map<number, NodeId>();
  /** The term of the latest election, whether the candidate was a peer or the node. */
  #electionTerm = 0;
  /** The latest term in which a peer was leader. */
  #ledTerm = 0;
  /**
   * The fake leader that most recently stepped down because it saw a later term. That peer is the default
   * candidate in the next election.
   */
  #deposed: NodeId | undefined;
  /**
   * The node's latest term as leader, and when a peer last received an RPC of that term. The node's leader
   * lease is computed from this time.
   */
  #nodeLeadership = { term: 0, lastContactMs: -Infinity };

  constructor(harness: Harness) {
    this.harness = harness;
    this.others = harness.cluster.nodes.filter((node) => node !== realNode);
    this.connected = new Set(this.others);
    this.voterConfigs = [...harness.judge.messages.voterConfigs];
    this.disk = new StalledDisk(harness);
    this.#fakes = harness.peers;
    harness.judge.hasDurablePeers = true;
  }

  get leader(): FakeLeader | undefined {
    return this.replicator?.leader;
  }

  /** The fake leader, if its messages reach the node. */
  get connectedLeader(): FakeLeader | undefined {
    return this.leader !== undefined && this.isConnected(this.leader.name) ? this.leader : undefined;
  }

  isConnected(peer: NodeId): boolean {
    return this.connected.has(peer) && !this.isNodePaused;
  }

  async call(...args: Parameters<FakePeers['call']>): Promise<RpcResponse | undefined> {
    const [from, call, ...options] = args;
    const matchIndex = this.leader?.term === call.term ? this.leader.matchIndex : 0;
    const request = withSafeCommitIndex(this.harness, call, matchIndex);
    const response = await this.#fakes.call(from, request, ...options);
    // If the node responds with a later term than the one it led, it has stepped down and its lease has
    // ended.
    if ((response?.term ?? 0) > this.#nodeLeadership.term) this.#nodeLeadership.lastContactMs = -Infinity;
    return response;
  }

  /** Records that a peer has received an RPC from the node. */
  onReceived(peer: NodeId, { type, term }: Call): void {
    if (type === 'RequestVote') this.#electionTerm = Math.max(this.#electionTerm, term);
    else if (type === 'TimeoutNow') this.successor = peer;
    else this.#nodeLeadership = { term, lastContactMs: this.harness.time.nowMs };
  }

  /** Adds voter configurations that the node may use from now on. */
  addVoterConfigs(...voterConfigs: readonly VoterConfig[]): void {
    const { messages } = this.harness.judge;
    this.voterConfigs.push(...voterConfigs);
    messages.voterConfigs = [...messages.voterConfigs, ...voterConfigs];
  }

  /**
   * Makes a fake leader step down because the node responded with a later term. On an overloaded machine,
   * this can even happen between two scenario steps.
   */
  stepDown(leader: FakeLeader, term: number): void {
    this.#observeTerm(term, leader.name);
    if (this.leader !== leader) return;
    this.stopLeader();
    this.#deposed = leader.name;
  }

  /** Stops the fake leader, if there is one. */
  stopLeader(): void {
    const { leader } = this;
    if (leader === undefined) return;
    leader.stop();
    this.#fakes.follower(leader.name).readIndex = null;
    this.formerLeader = leader;
    this.replicator = undefined;
    this.#deposed = undefined;
  }

  /** Returns the latest configuration in the log or snapshot of a peer. */
  configurationOf(peer: NodeId): Configuration {
    const { log, installed } = this.#fakes.follower(peer);
    const entry = log.since(1).findLast(({ configuration }) => configuration !== undefined);
    const found = entry?.configuration ?? (log.base.index > 0 ? installed?.configuration : undefined);
    return found ?? { voters: this.harness.voters, learners: [] };
  }

  isVoter(peer: NodeId): boolean {
    return isVoterIn(voterConfigOf(this.configurationOf(peer)), peer);
  }

  async requestVote({ peer, term: which }: StepOf<'ask'>): Promise<void> {
    const candidate = this.#fakes.follower(peer);
    const isNew = which === undefined || this.#electionTerm === 0;
    const term = isNew
      ? this.#fakes.newTerm()
      : which === 'same'
        ? this.#electionTerm
        : this.#electionTerm - 1;
    // There is no election before that of term 1.
    if (term === 0) return;
    const isFree = candidate.vote === null || candidate.vote === peer;
    if (term < candidate.term || (term === candidate.term && !isFree) || !this.isVoter(peer)) return;
    if (which !== 'old') {
      this.#electionTerm = term;
      this.stopLeader();
    }
    candidate.enter(term, peer);
    if (!this.isConnected(peer)) return;
    const response = await this.call(
      peer,
      urgentVoteRequest(this.harness, term, candidate.log.last),
      voteMs + this.harness.paceMs,
    );
    // A vote counts for the term of the request, even if the response has the node's previous term.
    if (response?.voteGranted === true && response.term <= term) {
      this.#votesOfNode.set(term, peer);
      this.disk.onVote(peer, term, response);
    }
    this.harness.judge.throwIfViolated();
  }

  /**
   * Elects the peer `wanted`, or another peer if `wanted` cannot win. If the node has voted for the peer,
   * that vote counts towards the quorum.
   * @param isSameTerm if true, a peer that is already a candidate first tries to win without starting a new
   * term
   */
  async electPeer(wanted = this.#deposed ?? 'n2', isSameTerm = false): Promise<void> {
    const leaseMs =
      this.#nodeLeadership.lastContactMs +
      leaseFactor * this.harness.settings.electionMs[0] -
      this.harness.time.nowMs;
    if (leaseMs > 0 && this.successor !== wanted)
      await this.#fakes.whileIsolated(() => this.harness.time.wait(leaseMs));
    this.successor = undefined;
    for (const peer of [wanted, ...this.others.filter((other) => other !== wanted)]) {
      if (!this.isVoter(peer)) continue;
      const { term, vote } = this.#fakes.follower(peer);
      // Reuse the current term only if no peer has led it yet. Two leaders in one term could write
      // conflicting entries.
      const isCandidate =
        term > this.#ledTerm &&
        vote === peer &&
        term === this.#electionTerm &&
        (isSameTerm || this.#votesOfNode.get(term) === peer);
      if (isCandidate && this.#win(peer, term)) return;
      if (this.#win(peer, this.#fakes.newTerm())) return;
    }
  }

  /**
   * Appends writes or a configuration entry to the fake leader's log, and replicates the new entries. Commits
   * them if a quorum has stored them.
   */
  async append(keys: readonly string[], receivers: Receivers, configuration?: Configuration): Promise<void> {
    let isWritten = false;
    for (let tries = 0; tries < appendTries; tries += 1) {
      if (this.leader === undefined) await this.electPeer();
      const { replicator } = this;
      if (replicator === undefined) return;
      const { leader } = replicator;
      if (!isWritten) {
        for (const key of keys) this.appendWrite(leader, key);
        if (configuration !== undefined) leader.appendLocally({ term: leader.term, configuration });
      }
      isWritten = true;
      this.#replicate(leader, receivers);
      if (this.isConnected(leader.name)) await this.#catchUp(replicator);
      this.#commit(leader);
      this.harness.judge.throwIfViolated();
      if (leader.isStopped) continue;
      if (this.isConnected(leader.name)) await replicator.sendCommitIndex();
      break;
    }
  }

  /**
   * Appends a client write to a fake leader's log. It uses a log entry that the node itself created earlier,
   * when the harness probed it. Does nothing if all such entries for `key` are used up.
   */
  appendWrite(leader: FakeLeader, key: string): void {
    const { writes } = this.harness.commands;
    const position = writes.findIndex((write, index) => index >= this.#nextWrite && write.key === key);
    const write = writes[position];
    if (write === undefined) return;
    this.#nextWrite = position + 1;
    leader.appendLocally({ ...write.entry, term: leader.term });
    const index = leader.lastIndex;
    this.disk.onAppended({ index, term: leader.term });
    const end = this.history.invoke(leader.name, { f: 'write', key, value: write.value });
    this.#openWrites.push({ index, term: leader.term, end });
  }

  /**
   * A node that rejects every request may have lost an entry. The leader then steps down, so that the node
   * starts an election, and its vote request shows whether it has. The next leader tries again in a new term.
   */
  async #catchUp(replicator: Replicator): Promise<void> {
    const { leader } = replicator;
    if ((await replicator.catchUp()) !== 'rejected') return;
    this.rejectedCatchUps += 1;
    this.stepDown(leader, leader.term);
    await findLostEntry(this.harness);
  }

  /** Returns whether the voters that satisfy `isIn` form a quorum in the latest configuration of `peer`. */
  #isQuorum(peer: NodeId, isIn: (voter: NodeId) => boolean): boolean {
    return isQuorum(voterConfigOf(this.configurationOf(peer)), isIn);
  }

  /**
   * Makes `peer` the leader of `term` if a quorum would vote for it. Returns whether `peer` became leader.
   */
  #win(peer: NodeId, term: number): boolean {
    const { log } = this.#fakes.follower(peer);
    const voters = this.others.filter((voter) => {
      const { term: ownTerm, vote, log: own } = this.#fakes.follower(voter);
      const isFree = ownTerm < term || (ownTerm === term && (vote === null || vote === peer));
      return voter === peer || (isFree && isUpToDate(log.last, own.last));
    });
    const votesOfNode = this.#votesOfNode.get(term) === peer ? [realNode] : [];
    const isElectedBy = (some: readonly NodeId[]): boolean =>
      this.#isQuorum(peer, (voter) => [...some, ...votesOfNode].includes(voter));
    if (!isElectedBy(voters)) return false;
    this.stopLeader();
    // Move only a minimal quorum of peers to the new term, leaving out the previous leader if possible. The
    // other peers have not voted in the new term, so a later step can make one of them a rival candidate in
    // that term.
    let needed = voters;
    for (const voter of [this.formerLeader?.name, ...voters.toReversed()]) {
      const fewer = needed.filter((other) => other === peer || other !== voter);
      if (isElectedBy(fewer)) needed = fewer;
    }
    for (const voter of needed) this.#fakes.follower(voter).enter(term, peer);
    this.#ledTerm = term;
    this.harness.judge.peerLeads(peer, term);
    this.replicator = new Replicator(this, peer, term);
    return true;
  }

  #replicate(leader: FakeLeader, receivers: Receivers): void {
    this.#fakes.follower(leader.name).log = leader.log.copy();
    const { voters, learners, joint } = this.configurationOf(leader.name);
    const members = new Set([...voters, ...learners, ...(joint?.outgoing ?? [])]);
    const others = this.others.filter(
      (peer) => peer !== leader.name && members.has(peer) && this.#fakes.follower(peer).term <= leader.term,
    );
    // `most` means every peer except the previous leader, as if that leader were still partitioned. The
    // previous leader thus keeps its unreplicated entries.
    const before = this.formerLeader?.name ?? others.at(-1);
    const allButOne = others.filter((peer) => peer !== before);
    const holding = [leader.name, ...allButOne, ...(this.isConnected(leader.name) ? [realNode] : [])];
    const isMajority = this.#isQuorum(leader.name, (voter) => holding.includes(voter));
    // After a membership change, a quorum may be impossible without the previous leader. In that case, `most`
    // includes the previous leader too.
    const most = isMajority ? allButOne : others;
    const holders = { all: others, most, one: others.slice(0, 1), none: [] }[receivers];
    for (const peer of holders) {
      this.#observeTerm(leader.term, peer);
      // Copy the leader's snapshot along with its log, because the log may have been compacted.
      const { installed } = this.#fakes.follower(leader.name);
      Object.assign(this.#fakes.follower(peer), { log: leader.log.copy(), installed });
    }
  }

  #observeTerm(term: number, peer: NodeId): void {
    const own = this.#fakes.follower(peer);
    if (own.term < term) own.enter(term);
  }

  /**
   * Commits the leader's last entry, if a quorum has stored it and it is from the leader's term (Raft
   * §5.4.2).
   */
  #commit(leader: FakeLeader): void {
    const { last } = leader.log;
    const has = (voter: NodeId): boolean =>
      voter === realNode
        ? leader.matchIndex >= last.index
        : this.#fakes.follower(voter).log.termAt(last.index) === last.term;
    if (leader.isStopped || last.term !== leader.term || !this.#isQuorum(leader.name, has)) return;
    leader.commitIndex = last.index;
    this.#fakes.follower(leader.name).readIndex = last.index;
    const isCommitted = ({ index, term }: OpenWrite): boolean => leader.log.termAt(index) === term;
    for (const write of this.#openWrites.filter(isCommitted)) write.end({ type: 'ok' });
    this.#openWrites = this.#openWrites.filter((write) => !isCommitted(write));
  }
}
