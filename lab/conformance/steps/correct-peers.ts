/**
 * The peers of the node in a small test. They keep every rule of Raft whichever steps are left out: a peer
 * leads with a majority, for a log that is good enough, and commits what a majority has.
 */
import type { Answer, Call, Configuration } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { urgentVoteRequest } from '../harness/moves.ts';
import type { FakePeers } from '../harness/peers.ts';
import { realNode } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { HeardCommits } from '../../check/invariants/heard-commits.ts';
import { isQuorum, type VoterConfig } from '../../check/invariants/quorums.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import { ClientAnswers } from './client-history.ts';
import { isVoterIn, votingIn } from './configurations.ts';
import type { Lesson } from './lesson.ts';
import { ProvedMistake } from './proved-mistake.ts';
import { RightLeader } from './replicator.ts';
import { StalledDisk } from './stalled-disk.ts';
import type { Receivers, StepOf } from './steps.ts';

/** A write of a played leader that is not committed yet. */
interface OpenWrite {
  readonly index: number;
  readonly term: number;
  readonly end: ReturnType<ClientAnswers['begin']>;
}

const voteMs = 150;
/**
 * A leader may read by a lease for the shortest election time-out since its peers heard it. They elect nobody else
 * meanwhile, and their clocks differ a little.
 */
const leaseShare = 1.2;
/** A leader may be deposed by a node that was late, and is elected again. */
const appendTries = 3;

export class RightPeers {
  readonly harness: Harness;
  readonly lesson: Lesson;
  readonly answers = new ClientAnswers(() => this.harness.time.nowMs);
  /** All nodes but the one that is tested; some may be no voters yet. */
  readonly others: readonly NodeId[];
  leader: RightLeader | undefined;
  /** The process of the node stands still. */
  isAsleep = false;
  echoes = false;
  /** The peer that the node has told to lead. The others vote for it at once. */
  successor: NodeId | undefined;
  /** Every configuration that there was. */
  readonly votings: VoterConfig[];
  /** The peers whose messages reach the node. Not all of them need to hear it. */
  connected: ReadonlySet<NodeId>;
  /** The leader before. It may not know yet that it leads no more. */
  former: RightLeader | undefined;
  readonly disk: StalledDisk;
  readonly #played: FakePeers;
  readonly #commits = new HeardCommits();
  #openWrites: OpenWrite[] = [];
  /** The place of the next entry among those that were taught. */
  #next = 0;
  /** The vote of the node in each term, as far as it was given to a peer. */
  readonly #votesOfNode = new Map<number, NodeId>();
  #askedTerm = 0;
  /** The latest term in which a peer has led. */
  #ledTerm = 0;
  /** A leader that heard of a later term, and is elected again. */
  #deposed: NodeId | undefined;
  /** The term that the node leads, and when a peer last heard it. */
  #nodeLeads = { term: 0, heardMs: -Infinity };

  constructor(harness: Harness, lesson: Lesson) {
    this.harness = harness;
    this.lesson = lesson;
    this.others = harness.cluster.nodes.filter((node) => node !== realNode);
    this.connected = new Set(this.others);
    this.votings = [...harness.judge.messages.votings];
    this.disk = new StalledDisk(harness);
    this.#played = harness.peers;
  }

  /** The leading peer, if its messages reach the node. */
  get connectedLeader(): RightLeader | undefined {
    return this.leader !== undefined && this.isConnected(this.leader.name) ? this.leader : undefined;
  }

  isConnected(peer: NodeId): boolean {
    return this.connected.has(peer) && !this.isAsleep;
  }

  async call(...args: Parameters<FakePeers['call']>): Promise<Answer | undefined> {
    const [from, call] = args;
    this.#commits.hear(from, call, () => undefined);
    const answer = await this.#played.call(...args);
    // A node in a later term no longer leads, so it has no lease to read by.
    if ((answer?.term ?? 0) > this.#nodeLeads.term) this.#nodeLeads.heardMs = -Infinity;
    return answer;
  }

  /** A peer hears the node call an election, lead, or hand over. */
  hears(peer: NodeId, { type, term }: Call): void {
    if (type === 'RequestVote') this.#askedTerm = Math.max(this.#askedTerm, term);
    else if (type === 'TimeoutNow') this.successor = peer;
    else this.#nodeLeads = { term, heardMs: this.harness.time.nowMs };
  }

  /** Holds a call of the node against what leaders before it have committed. */
  compareWithCommits(call: Call): void {
    this.#commits.hear(realNode, call, (_, broken) => {
      if (broken === undefined) return;
      const expected = 'the entries that were committed before';
      this.harness.judge.breach ??= new ProvedMistake(broken.rule, expected, `n1 ${broken.says}`);
    });
  }

  /** From now on the node may go by these configurations, too. */
  addVotings(...votings: readonly VoterConfig[]): void {
    const { messages } = this.harness.judge;
    this.votings.push(...votings);
    messages.votings = [...messages.votings, ...votings];
  }

  /** The node is in a later term, so that this peer leads no more. On a busy machine that happens between steps. */
  deposed(leader: RightLeader, term: number): void {
    this.#hearOf(term, leader.name);
    if (this.leader !== leader) return;
    this.retire();
    this.#deposed = leader.name;
  }

  /** Nobody leads among the peers any more. */
  retire(): void {
    const { leader } = this;
    if (leader === undefined) return;
    leader.isOver = true;
    this.#played.follower(leader.name).readIndex = null;
    this.former = leader;
    this.leader = undefined;
    this.#deposed = undefined;
  }

  /** The configuration by which a peer goes: the last one in its log. */
  configurationOf(peer: NodeId): Configuration {
    const { log, installed } = this.#played.follower(peer);
    const entry = log.since(1).findLast(({ configuration }) => configuration !== undefined);
    const found = entry?.configuration ?? (log.base.index > 0 ? installed?.configuration : undefined);
    return found ?? { voters: this.harness.voters, learners: [] };
  }

  isVoter(peer: NodeId): boolean {
    return isVoterIn(votingIn(this.configurationOf(peer)), peer);
  }

  async requestVote({ peer, term: which }: StepOf<'ask'>): Promise<void> {
    const candidate = this.#played.follower(peer);
    const isNew = which === undefined || this.#askedTerm === 0;
    const term = isNew ? this.#played.newTerm() : which === 'same' ? this.#askedTerm : this.#askedTerm - 1;
    const isFree = candidate.vote === null || candidate.vote === peer;
    if (term < candidate.term || (term === candidate.term && !isFree) || !this.isVoter(peer)) return;
    if (which !== 'old') {
      this.#askedTerm = term;
      this.retire();
    }
    candidate.enter(term, peer);
    if (!this.isConnected(peer)) return;
    const answer = await this.call(
      peer,
      urgentVoteRequest(this.harness, term, candidate.log.last),
      voteMs + this.lesson.paceMs,
    );
    if (answer?.voteGranted === true && answer.term === term) {
      this.#votesOfNode.set(term, peer);
      this.disk.votes(peer, term);
    }
    this.harness.judge.throwBreach();
  }

  /**
   * A peer leads with the votes of a majority, the node's included if it gave it.
   * @param isSameTerm whether a candidate wins the term in which it asks already, if it can
   */
  async letLead(wanted = this.#deposed ?? 'n2', isSameTerm = false): Promise<void> {
    const leaseMs =
      this.#nodeLeads.heardMs + leaseShare * this.harness.settings.electionMs[0] - this.harness.time.nowMs;
    if (leaseMs > 0 && this.successor !== wanted)
      await this.#played.unheard(() => this.harness.time.wait(leaseMs));
    this.successor = undefined;
    for (const peer of [wanted, ...this.others.filter((other) => other !== wanted)]) {
      if (!this.isVoter(peer)) continue;
      const { term, vote } = this.#played.follower(peer);
      // Nobody leads a term twice: another log would grow in it.
      const isCandidate =
        term > this.#ledTerm &&
        vote === peer &&
        term === this.#askedTerm &&
        (isSameTerm || this.#votesOfNode.get(term) === peer);
      if (isCandidate && this.#win(peer, term)) return;
      if (this.#win(peer, this.#played.newTerm())) return;
    }
  }

  /** The leader gets writes, or a configuration. It sends them to the node, and commits them if a majority has them. */
  async append(keys: readonly string[], receivers: Receivers, configuration?: Configuration): Promise<void> {
    let isWritten = false;
    for (let tries = 0; tries < appendTries; tries += 1) {
      if (this.leader === undefined) await this.letLead();
      const { leader } = this;
      if (leader === undefined) return;
      if (!isWritten) {
        for (const key of keys) this.appendWrite(leader, key);
        if (configuration !== undefined) leader.append({ term: leader.term, configuration });
      }
      isWritten = true;
      this.#replicate(leader, receivers);
      if (this.isConnected(leader.name)) await leader.bringUpToDate();
      this.#commit(leader);
      this.harness.judge.throwBreach();
      if (leader.isOver) continue;
      // The node learns what is committed.
      if (this.isConnected(leader.name)) await leader.beat();
      break;
    }
  }

  /** A client writes at a played leader. */
  appendWrite(leader: RightLeader, key: string): void {
    const at = this.lesson.writes.findIndex((write, place) => place >= this.#next && write.key === key);
    const write = this.lesson.writes[at];
    if (write === undefined) return;
    this.#next = at + 1;
    const index = leader.append(write.entry);
    this.disk.appended({ index, term: leader.term });
    const end = this.answers.begin(leader.name, { f: 'write', key, value: write.value });
    this.#openWrites.push({ index, term: leader.term, end });
  }

  /** By the configuration of `peer`. */
  #isQuorum(peer: NodeId, isIn: (voter: NodeId) => boolean): boolean {
    return isQuorum(votingIn(this.configurationOf(peer)), isIn);
  }

  #win(peer: NodeId, term: number): boolean {
    const { log } = this.#played.follower(peer);
    const voters = this.others.filter((voter) => {
      const { term: ownTerm, vote, log: own } = this.#played.follower(voter);
      const isFree = ownTerm < term || (ownTerm === term && (vote === null || vote === peer));
      return voter === peer || (isFree && isUpToDate(log.last, own.last));
    });
    const votesOfNode = this.#votesOfNode.get(term) === peer ? [realNode] : [];
    const isElectedBy = (some: readonly NodeId[]): boolean =>
      this.#isQuorum(peer, (voter) => [...some, ...votesOfNode].includes(voter));
    if (!isElectedBy(voters)) return false;
    this.retire();
    // Those who are not needed hear nothing of it, above all the leader before: they may ask for votes themselves.
    let needed = voters;
    for (const voter of [this.former?.name, ...voters.toReversed()]) {
      const fewer = needed.filter((one) => one === peer || one !== voter);
      if (isElectedBy(fewer)) needed = fewer;
    }
    for (const voter of needed) this.#played.follower(voter).enter(term, peer);
    this.#ledTerm = term;
    this.harness.judge.event(`${peer} leads term ${term}`);
    this.leader = new RightLeader(this, peer, term);
    return true;
  }

  #replicate(leader: RightLeader, receivers: Receivers): void {
    this.#played.follower(leader.name).log = leader.log.copy();
    const { voters, learners, joint } = this.configurationOf(leader.name);
    const members = new Set([...voters, ...learners, ...(joint?.outgoing ?? [])]);
    const others = this.others.filter(
      (peer) => peer !== leader.name && members.has(peer) && this.#played.follower(peer).term <= leader.term,
    );
    // The leader before may still be cut off, with entries that nobody else has.
    const before = this.former?.name ?? others.at(-1);
    const allButOne = others.filter((peer) => peer !== before);
    const holding = [leader.name, ...allButOne, ...(this.isConnected(leader.name) ? [realNode] : [])];
    const isMajority = this.#isQuorum(leader.name, (voter) => holding.includes(voter));
    // After a change of members there may be none to spare.
    const most = isMajority ? allButOne : others;
    const holders = { all: others, most, one: others.slice(0, 1), none: [] }[receivers];
    for (const peer of holders) {
      this.#hearOf(leader.term, peer);
      // Behind a snapshot the log is whole only with that.
      const { installed } = this.#played.follower(leader.name);
      Object.assign(this.#played.follower(peer), { log: leader.log.copy(), installed });
    }
  }

  #hearOf(term: number, peer: NodeId): void {
    const own = this.#played.follower(peer);
    if (own.term < term) own.enter(term);
  }

  /** Only entries of its own term, since others may have been replaced (Raft §5.4.2). */
  #commit(leader: RightLeader): void {
    const { last } = leader.log;
    const has = (voter: NodeId): boolean =>
      voter === realNode
        ? leader.matched >= last.index
        : this.#played.follower(voter).log.termAt(last.index) === last.term;
    if (leader.isOver || last.term !== leader.term || !this.#isQuorum(leader.name, has)) return;
    leader.commit = last.index;
    this.#played.follower(leader.name).readIndex = last.index;
    const isCommitted = ({ index, term }: OpenWrite): boolean => leader.log.termAt(index) === term;
    for (const write of this.#openWrites.filter(isCommitted)) write.end({ type: 'ok' });
    this.#openWrites = this.#openWrites.filter((write) => !isCommitted(write));
  }
}
