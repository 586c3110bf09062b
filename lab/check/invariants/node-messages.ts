/**
 * Compares a node's messages with the rules of Raft; neither its lines nor its disk are needed. The caller
 * has to stand between the nodes and tell the messages in order: no answer before the messages that it rests
 * on.
 */
import type { Answer, AppendEntries, Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { AcknowledgedLog, placesIn, type LastEntry } from './acknowledged-log.ts';
import { inWords, type BrokenRule, type Ruling } from './breach.ts';
import { judgeSecondChange } from './judge-changes.ts';
import { judgeCommit, judgeCommitOfTerm } from './judge-commits.ts';
import { judgeElection, judgeSecondVote, judgeTerm } from './judge-elections.ts';
import { isQuorum, type VoterConfig } from './quorums.ts';
import { describeRule, type RaftRuleName } from './catalogue.ts';

export type ReportMessage = (rule: RaftRuleName, expected: string, seen: string) => void;

interface GivenVote {
  readonly to: NodeId;
  /** How often the node had been started when it gave this vote. */
  readonly start: number;
}

interface LatestTerm {
  readonly number: number;
  /** How often the node had been started by then. */
  readonly start: number;
}

/** The node's candidature and leadership in one term. */
interface OwnTerm {
  /** The votes that the node was given. */
  readonly votes: Set<NodeId>;
  /** The index of a configuration by which the node went already when it asked for votes. */
  candidature?: number;
  /** How often the node had been started when it last called itself the leader. */
  ledAtStart?: number;
  /** The latest configuration that the node has appended as the leader. */
  configured: number;
  /** By peer, the last entry of the node's log that the peer acknowledged. */
  readonly acknowledged: Map<NodeId, number>;
  /** The first entry of the term that the node has sent as the leader: all later ones are of it, too. */
  firstOwn: number;
}

/** The state in which a node was known to be at some moment. */
export interface KnownState {
  readonly term: LatestTerm;
  readonly acknowledged: LastEntry | undefined;
  /** How often its disk had been emptied. */
  readonly emptied: number;
}

/** Entries up to here are committed, and a node may know it: nodes tell each other so also in fields of their own. */
export interface CommitPoint {
  upTo: number;
}

/** With the latest place in the log that has this configuration, if that is known. */
export interface PossibleVoting extends VoterConfig {
  readonly index?: number;
}

export class NodeMessages {
  /** One of these is in force for the node. If there is none, no majority is counted. */
  votings: readonly PossibleVoting[];
  /** False while the node's own vote cannot be on its disk. */
  hasOwnVote = true;
  /** Whether the node is held to the entries that it sends as leader. A disk that fails may take them from it. */
  keepsOwnEntries = false;
  readonly #node: NodeId;
  readonly #committed: CommitPoint;
  readonly #report: ReportMessage;
  readonly #votesOfNode = new Map<number, GivenVote>();
  readonly #ownTerms = new Map<number, OwnTerm>();
  #log = new AcknowledgedLog();
  #starts = 1;
  #emptied = 0;
  /** The index of the latest configuration by which this life of the node went for certain. */
  #configuration = 0;
  #term: LatestTerm = { number: 0, start: 1 };

  constructor(
    node: NodeId,
    votings: readonly PossibleVoting[],
    committed: CommitPoint,
    report: ReportMessage,
  ) {
    this.#node = node;
    this.votings = votings;
    this.#committed = committed;
    this.#report = report;
  }

  restarted(): void {
    this.#starts += 1;
    this.#configuration = 0;
  }

  /** The node has a new disk, and so has promised nothing. Calls that it made as a leader may still be heard. */
  emptied(): void {
    this.#emptied += 1;
    this.#term = { number: 0, start: this.#starts };
    this.#votesOfNode.clear();
    this.#log = new AcknowledgedLog();
  }

  /** The node goes by the configuration at this index, which is committed. */
  configured(index: number): void {
    this.#configuration = Math.max(this.#configuration, index);
  }

  /** The node calls a peer. */
  calls(call: Call): void {
    const { type, term } = call;
    if (type === 'RequestVote') {
      // Entries of term 0 are in every log from the beginning, and no leader has to commit them.
      if (call.lastLogTerm === 0) this.#committed.upTo = Math.max(this.#committed.upTo, call.lastLogIndex);
      this.#judge(this.#log.judgeCandidate(call, this.#starts));
      if (call.preVote === true) return;
      this.#votesFor(this.#node, term);
      this.#inTerm(term).candidature ??= this.#configuration;
      return;
    }
    if (type === 'ReadIndex') return;
    const own = this.#inTerm(term);
    const hasVoted = (voter: NodeId): boolean =>
      own.votes.has(voter) || (voter === this.#node && this.hasOwnVote);
    // A leader may change the voters later.
    if (own.ledAtStart === undefined)
      this.#judge(judgeElection(term, this.#votingsSince(own.candidature), hasVoted));
    own.ledAtStart = this.#starts;
    if (type !== 'AppendEntries') return;
    this.#judge(judgeSentEntries(call));
    this.#commits(call, own);
    this.#configures(call, own);
  }

  /** A peer answers the node's call. */
  answers(peer: NodeId, call: Call, answer: Answer): void {
    if (call.type === 'RequestVote') {
      // Some voters name the term in which they were asked: the vote is for that of the request all the same.
      if (answer.voteGranted === true && answer.term <= call.term && call.preVote !== true)
        this.#inTerm(call.term).votes.add(peer);
      return;
    }
    if (answer.term !== call.term) return;
    const upTo = agreedUpTo(call, answer);
    if (upTo === undefined) return;
    const own = this.#inTerm(call.term);
    own.acknowledged.set(peer, Math.max(own.acknowledged.get(peer) ?? 0, upTo));
    // The answer may come late, to a call from before the node's restart.
    if (call.type === 'AppendEntries' && this.keepsOwnEntries)
      this.#log.leads(call, upTo, own.ledAtStart ?? 0);
    this.#advance(own);
  }

  /** A peer calls the node. */
  called(call: Call): void {
    this.#log.called(call);
    const committed = this.#committed;
    if (call.type === 'AppendEntries') committed.upTo = Math.max(committed.upTo, call.leaderCommit);
    if (call.type === 'InstallSnapshot') committed.upTo = Math.max(committed.upTo, call.lastIncludedIndex);
  }

  get known(): KnownState {
    return { term: this.#term, acknowledged: this.#log.last, emptied: this.#emptied };
  }

  /**
   * The node answers a peer's call.
   * @param before the known state when the call was made: answers may overtake each other, so none is
   *   compared with later messages
   */
  answered(peer: NodeId, call: Call, answer: Answer, before: KnownState): void {
    // Nothing tells with which of the two disks it has answered.
    if (before.emptied !== this.#emptied) return;
    this.#judge(judgeTerm(answer.term, before.term.number, before.term.start !== this.#starts));
    if (answer.term > this.#term.number) this.#term = { number: answer.term, start: this.#starts };
    if (call.type === 'RequestVote' && call.preVote !== true && answer.voteGranted === true) {
      this.#votesFor(peer, call.term);
      this.#judge(this.#log.judgeVote(peer, call, before.acknowledged, this.#starts));
    }
    if (call.type !== 'AppendEntries' || answer.term !== call.term) return;
    const upTo = agreedUpTo(call, answer);
    if (upTo !== undefined) this.#log.acknowledges(call, upTo, this.#starts);
  }

  #votesFor(candidate: NodeId, term: number): void {
    const before = this.#votesOfNode.get(term);
    if (before === undefined) {
      this.#votesOfNode.set(term, { to: candidate, start: this.#starts });
      return;
    }
    this.#judge(judgeSecondVote(term, candidate, before.to, before.start !== this.#starts));
  }

  #inTerm(term: number): OwnTerm {
    let own = this.#ownTerms.get(term);
    own ??= { votes: new Set(), configured: 0, acknowledged: new Map(), firstOwn: Infinity };
    this.#ownTerms.set(term, own);
    return own;
  }

  #commits(call: AppendEntries, own: OwnTerm): void {
    const { term, leaderCommit } = call;
    const firstOwn = placesIn(call).find((place) => place.term === term);
    if (firstOwn !== undefined) own.firstOwn = Math.min(own.firstOwn, firstOwn.index);
    this.#advance(own);
    if (leaderCommit <= this.#committed.upTo) return;
    this.#committed.upTo = leaderCommit;
    // A leader that is a majority by itself commits without a message.
    if (this.#isMajority((voter) => voter === this.#node)) return;
    const entry = { index: leaderCommit };
    const has = (voter: NodeId): boolean =>
      voter === this.#node || (own.acknowledged.get(voter) ?? 0) >= leaderCommit;
    // An entry that a majority has is committed already, unless it is of an earlier term.
    const broken = judgeCommit(entry, this.#votingsSince(), has, 'had acknowledged');
    this.#judge(broken ?? judgeCommitOfTerm(term, entry));
  }

  #configures({ term, prevLogIndex, entries }: AppendEntries, own: OwnTerm): void {
    for (const [at, entry] of entries.entries()) {
      const index = prevLogIndex + 1 + at;
      const before = own.configured;
      if (entry.configuration === undefined || entry.term !== term || index <= before) continue;
      own.configured = index;
      // A leader that is a majority by itself commits without a message.
      if (this.#isMajority((voter) => voter === this.#node)) continue;
      this.#judge(judgeSecondChange(index, before, this.#committed.upTo));
    }
  }

  /** A majority's entries are committed if the last is of the leader's own term, told or not. */
  #advance({ acknowledged, firstOwn }: OwnTerm): void {
    for (const upTo of acknowledged.values()) {
      if (upTo < firstOwn || upTo <= this.#committed.upTo) continue;
      if (this.#isMajority((voter) => voter === this.#node || (acknowledged.get(voter) ?? 0) >= upTo))
        this.#committed.upTo = upTo;
    }
  }

  #isMajority(isIn: (voter: NodeId) => boolean): boolean {
    return this.votings.length === 0 || this.votings.some((voting) => isQuorum(voting, isIn));
  }

  /**
   * The latest first.
   * @param since the index of a configuration that is not replaced by an earlier one
   */
  #votingsSince(since = 0): readonly VoterConfig[] {
    return this.votings.filter(({ index = Infinity }) => index >= since).toReversed();
  }

  #judge(broken: BrokenRule | undefined): void {
    if (broken === undefined) return;
    const { rule, says } = broken;
    this.#report(rule, expected[rule] ?? describeRule(rule), `${this.#node} ${says}`);
  }
}

/** The expected event, in the words of somebody who sees messages only. */
const expected: Readonly<Partial<Record<RaftRuleName, string>>> = {
  'elected-by-quorum': 'no leader without the votes of a majority, each of them on disk',
  'votes-for-newer-logs': 'votes only for logs that are at least as up to date',
  'one-vote-a-term': 'one vote in a term',
  'votes-remembered': 'one vote in a term',
  'terms-grow': 'terms that never go back',
  'term-remembered': 'terms that never go back',
  'commits-own-term': 'entries of earlier terms committed only together with one of the leader’s own term',
  'committed-on-quorum': 'an entry committed only when a majority has acknowledged it',
  'one-change-at-a-time': 'one change of the configuration at a time',
};

/** The last entry up to which an answer proves both logs equal. */
export function agreedUpTo(call: Call, { success, matchIndex, nextOffset }: Answer): number | undefined {
  if (call.type === 'AppendEntries' && success === true)
    return matchIndex ?? call.prevLogIndex + call.entries.length;
  if (call.type === 'InstallSnapshot' && call.done && nextOffset === undefined) return call.lastIncludedIndex;
  return undefined;
}

/** A leader sends entries: none can be of a later term than its own. */
function judgeSentEntries(call: AppendEntries): Ruling {
  const entry = placesIn(call).find(({ term }) => term > call.term);
  if (entry === undefined) return undefined;
  return { rule: 'entries-keep-term', says: `sent ${inWords(entry)} as the leader of term ${call.term}` };
}
