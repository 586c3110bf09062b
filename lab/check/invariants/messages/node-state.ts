/** Tracks the state of one node, inferred from the messages that it sends and receives. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { RpcResponse, AppendEntries, Call } from '../../../formats/history/rpc.ts';
import { isQuorum, type VoterConfig } from '../quorums.ts';
import { AcknowledgedLog, type StoredEntry } from './acknowledged-log.ts';
import type { Commits } from './commits.ts';
import { commitIndexIn, isBindingVoteRequest, matchIndexIn, positionsIn } from './rpc-facts.ts';

/** The node's candidacy and leadership in one term. */
interface OwnTerm {
  /** The peers that voted for the node. */
  readonly votes: Set<NodeId>;
  /**
   * The log index of the latest configuration known to be in use at the node when it first requested votes in
   * this term.
   */
  configIndexAsCandidate?: number;
  /** The incarnation that last sent a request as the leader. */
  leaderIncarnation?: number;
  /** The index of the latest configuration that the node has appended as the leader. */
  lastConfigIndex: number;
  readonly matchIndexes: Map<NodeId, number>;
  /** The index of the first entry of this term that the node has sent. All later entries are from this term too. */
  firstOwnIndex: number;
}

/** The known state of a node at one moment. */
export interface NodeSnapshot {
  /** The highest term that the node has sent in a response, and the incarnation that sent it. */
  readonly term: { readonly value: number; readonly incarnation: number };
  readonly lastEntry: StoredEntry | undefined;
  readonly diskWipes: number;
}

/** The new information that a request reveals about its sender, compared with all earlier messages. */
export interface RequestNews {
  /** Whether the request is the sender's first as the leader of its term. */
  readonly isFirstAsLeader?: boolean;
  /** Whether the request's `leaderCommit` is higher than every commit index known from earlier messages. */
  readonly advancesCommit?: boolean;
  /**
   * The configuration entries that the sender created as leader of this term, and is sending for the first
   * time. `previousIndex` is the log index of the sender's preceding configuration entry in this term, or 0
   * if there is none.
   */
  readonly newConfigs?: readonly { readonly index: number; readonly previousIndex: number }[];
}

export class NodeState {
  /**
   * The configurations that the node may be using, with their log indexes if known. If the list is empty,
   * quorums are not checked.
   */
  voterConfigs: readonly (VoterConfig & { readonly index?: number })[];
  /**
   * Whether the node's vote for itself counts towards a quorum. False while a disk fault keeps the node from
   * persisting that vote.
   */
  hasOwnVote = true;
  /**
   * Whether the entries that the node replicates as the leader must stay in its own log. False if a failing
   * disk may lose them.
   */
  keepsOwnEntries = false;
  readonly name: NodeId;
  readonly #commits: Commits;
  /** The node's first vote in each term. */
  readonly #votes = new Map<number, { readonly candidate: NodeId; readonly incarnation: number }>();
  /**
   * The terms in which the node's vote for itself may not be on disk yet. A candidate may request votes while
   * it writes that vote, as etcd/raft does with asynchronous storage. It must finish before it leads or
   * responds to another candidate.
   */
  readonly #unpersistedVotes = new Set<number>();
  /** The sender of the first AppendEntries or InstallSnapshot that the node received in each term. */
  readonly #leaders = new Map<number, NodeId>();
  readonly #ownTerms = new Map<number, OwnTerm>();
  #log = new AcknowledgedLog();
  #incarnation = 1;
  #diskWipes = 0;
  /** The index of the latest configuration that this incarnation is known to have used. */
  #configIndex = 0;
  #term: NodeSnapshot['term'] = { value: 0, incarnation: 1 };

  constructor(name: NodeId, voterConfigs: readonly VoterConfig[], commits: Commits) {
    this.name = name;
    this.voterConfigs = voterConfigs;
    this.#commits = commits;
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  get snapshot(): NodeSnapshot {
    return { term: this.#term, lastEntry: this.#log.last, diskWipes: this.#diskWipes };
  }

  /** Whether the node may be a quorum by itself, in which case it commits without sending a message. */
  get mayBeSoleVoter(): boolean {
    return this.#mayBeQuorum((voter) => voter === this.name);
  }

  firstVoteIn(term: number): { readonly candidate: NodeId; readonly incarnation: number } | undefined {
    return this.#votes.get(term);
  }

  leaderIn(term: number): NodeId | undefined {
    return this.#leaders.get(term);
  }

  hasVoteOf(voter: NodeId, term: number): boolean {
    return this.#ownTerm(term).votes.has(voter) || (voter === this.name && this.hasOwnVote);
  }

  /** Returns whether the node, as the leader of `term`, can count `voter` as a replica of the entry at `index`. */
  isReplica(voter: NodeId, term: number, index: number): boolean {
    return voter === this.name || (this.#ownTerm(term).matchIndexes.get(voter) ?? 0) >= index;
  }

  /** Returns the configurations that the node may have used as a candidate in `term`, the latest first. */
  electionConfigs(term: number): readonly VoterConfig[] {
    const indexMin = this.#ownTerm(term).configIndexAsCandidate ?? 0;
    return this.voterConfigs.filter(({ index = Infinity }) => index >= indexMin).toReversed();
  }

  restarted(): void {
    this.#incarnation += 1;
    this.#configIndex = 0;
    for (const term of this.#unpersistedVotes) this.#votes.delete(term);
    this.#unpersistedVotes.clear();
  }

  /** Records that the node's vote for itself in `term` must be on disk by now. */
  persistedOwnVote(term: number): void {
    this.#unpersistedVotes.delete(term);
  }

  /**
   * Forgets the node's term, votes and log. What it did as a candidate or leader is kept, because requests
   * from those terms may still be in flight.
   */
  diskWiped(): void {
    this.#diskWipes += 1;
    this.#term = { value: 0, incarnation: this.#incarnation };
    this.#votes.clear();
    this.#leaders.clear();
    this.#log = new AcknowledgedLog();
  }

  /** Records that the node uses the committed configuration at this index. */
  usesConfig(index: number): void {
    this.#configIndex = Math.max(this.#configIndex, index);
  }

  sendsRequest(request: Call): RequestNews {
    const { type, term } = request;
    if (type === 'ReadIndex') return {};
    const own = this.#ownTerm(term);
    if (type === 'RequestVote') {
      // Entries of term 0 are in every log from the start, so no leader needs to commit them.
      if (request.lastLogTerm === 0) this.#commits.advanceTo(request.lastLogIndex);
      if (!isBindingVoteRequest(request)) return {};
      if (!this.#votes.has(term)) this.#unpersistedVotes.add(term);
      this.#voteFor(this.name, term);
      own.configIndexAsCandidate ??= this.#configIndex;
      return {};
    }
    this.persistedOwnVote(term);
    const isFirstAsLeader = own.leaderIncarnation === undefined;
    own.leaderIncarnation = this.#incarnation;
    return { isFirstAsLeader, ...(type === 'AppendEntries' && this.#sendsEntries(request, own)) };
  }

  /**
   * Records an incoming request, and returns the node's state at this moment. The response is checked against
   * that state rather than a later one, because responses can be reordered.
   */
  receivesRequest(peer: NodeId, request: Call): NodeSnapshot {
    const { type, term } = request;
    const isFromLeader = type === 'AppendEntries' || type === 'InstallSnapshot';
    if (isFromLeader && !this.#leaders.has(term)) this.#leaders.set(term, peer);
    this.#log.receives(request);
    this.#commits.advanceTo(commitIndexIn(request));
    return this.snapshot;
  }

  /** @param before the node's state when it received the request, as returned by `receivesRequest` */
  sendsResponse(peer: NodeId, request: Call, response: RpcResponse, before: NodeSnapshot): void {
    // Ignore the response if the node's disk was wiped after the request, because it is unknown whether the
    // response was sent before or after the wipe.
    if (before.diskWipes !== this.#diskWipes) return;
    if (response.isTermInferred !== true && response.term > this.#term.value)
      this.#term = { value: response.term, incarnation: this.#incarnation };
    if (isBindingVoteRequest(request)) this.persistedOwnVote(response.term);
    if (isBindingVoteRequest(request) && response.voteGranted === true) this.#voteFor(peer, request.term);
    const matchIndex = matchIndexIn(request, response);
    if (request.type === 'AppendEntries' && matchIndex !== undefined)
      this.#log.acknowledges(request, matchIndex, this.#incarnation);
  }

  receivesResponse(peer: NodeId, request: Call, response: RpcResponse): void {
    const own = this.#ownTerm(request.term);
    // Some voters respond with the term that they had before the request. Their vote is still for the requested term.
    if (isBindingVoteRequest(request) && response.voteGranted === true && response.term <= request.term)
      own.votes.add(peer);
    const matchIndex = matchIndexIn(request, response);
    if (matchIndex === undefined) return;
    own.matchIndexes.set(peer, Math.max(own.matchIndexes.get(peer) ?? 0, matchIndex));
    // The node may have restarted since it sent the request. So record the entry under the incarnation that
    // was the leader, not under the current incarnation.
    if (request.type === 'AppendEntries' && this.keepsOwnEntries)
      this.#log.replicates(request, matchIndex, own.leaderIncarnation ?? 0);
    this.#commitReplicated(request.term);
  }

  #sendsEntries(request: AppendEntries, own: OwnTerm): RequestNews {
    const { term, prevLogIndex, entries, leaderCommit } = request;
    const firstOwn = positionsIn(request).find((entry) => entry.term === term);
    if (firstOwn !== undefined) own.firstOwnIndex = Math.min(own.firstOwnIndex, firstOwn.index);
    this.#commitReplicated(term);
    const advancesCommit = leaderCommit > this.#commits.highestIndex;
    this.#commits.advanceTo(leaderCommit);
    const newConfigs = [];
    for (const [offset, entry] of entries.entries()) {
      const index = prevLogIndex + 1 + offset;
      if (entry.configuration === undefined || entry.term !== term || index <= own.lastConfigIndex) continue;
      newConfigs.push({ index, previousIndex: own.lastConfigIndex });
      own.lastConfigIndex = index;
    }
    return { advancesCommit, newConfigs };
  }

  /**
   * Marks an entry of the leader's own term as committed once a quorum has stored it, even before the leader
   * announces the commit.
   */
  #commitReplicated(term: number): void {
    const { matchIndexes, firstOwnIndex } = this.#ownTerm(term);
    for (const index of matchIndexes.values()) {
      if (index < firstOwnIndex || index <= this.#commits.highestIndex) continue;
      if (this.#mayBeQuorum((voter) => this.isReplica(voter, term, index))) this.#commits.advanceTo(index);
    }
  }

  #voteFor(candidate: NodeId, term: number): void {
    if (!this.#votes.has(term)) this.#votes.set(term, { candidate, incarnation: this.#incarnation });
  }

  #ownTerm(term: number): OwnTerm {
    let own = this.#ownTerms.get(term);
    own ??= { votes: new Set(), lastConfigIndex: 0, matchIndexes: new Map(), firstOwnIndex: Infinity };
    this.#ownTerms.set(term, own);
    return own;
  }

  #mayBeQuorum(isIn: (voter: NodeId) => boolean): boolean {
    return this.voterConfigs.length === 0 || this.voterConfigs.some((config) => isQuorum(config, isIn));
  }
}
