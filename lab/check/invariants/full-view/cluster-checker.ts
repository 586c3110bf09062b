/**
 * Checks the cluster-wide invariants (Raft, figure 3) in the simulator, which can see every log, disk and
 * message. The checks are incremental, so they look only at what each simulation step changed. For example,
 * log matching never compares whole logs. It only checks that entries with the same index and term have the
 * same content and the same preceding term. The rest follows by induction.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import { FirstEntries } from '../first-entries.ts';
import type { VoterConfig } from '../quorums.ts';
import { checkCommitQuorum, checkCommittedEntryKept, checkLeaderCompleteness } from '../rules/commits.ts';
import { checkPersistedBeforeSent } from '../rules/durability.ts';
import { checkElectionQuorum, checkOneLeaderPerTerm, checkOneVotePerTerm } from '../rules/elections.ts';
import { checkQuorumsIntersect } from '../rules/membership.ts';
import { checkLogMatching } from '../rules/replication.ts';
import { checkEqualState, type StateHash } from '../rules/state-machine.ts';
import type { Position, TermLog } from '../term-log.ts';
import type { Violation } from '../violation.ts';

/**
 * Receives the result of a check. The callback can throw to stop the node. If it returns instead, later
 * simulation steps may report the same violation again.
 */
export type ReportViolation = (violation: Violation | undefined) => void;

export interface Leader {
  readonly node: NodeId;
  readonly term: number;
  readonly log: TermLog;
}

interface TermAndVote {
  readonly term: number;
  readonly votedFor: NodeId | null;
}

/** What a node would recover if it crashed now. */
export interface DiskView<Entry> {
  readonly hardState: TermAndVote;
  readonly lastIndex: number;
  /** How many times the disk has been wiped. After a wipe, the node's earlier votes no longer bind it. */
  readonly wipes: number;
  holds(entry: Entry): boolean;
}

interface CommittedConfig<Config> extends Position {
  readonly config: Config;
}

interface Options<Entry, Config> {
  readonly initialConfig: Config;
  readonly diskOf: (node: NodeId) => DiskView<Entry>;
  readonly hasSameContent: (a: Entry, b: Entry) => boolean;
  /** Returns the configuration that an entry contains, or undefined if it is not a configuration entry. */
  readonly configIn: (entry: Entry) => Config | undefined;
  readonly report: ReportViolation;
  /** Called for the first leader of each term. */
  readonly onElection: () => void;
  readonly onConfigCommitted: (previous: CommittedConfig<Config>, next: CommittedConfig<Config>) => void;
}

interface SentVote {
  readonly voter: NodeId;
  readonly candidate: NodeId;
  /** `DiskView.wipes` when the vote was sent. */
  readonly wipes: number;
}

export class ClusterChecker<Entry extends Position, Config extends VoterConfig> {
  readonly #options: Options<Entry, Config>;
  readonly #leadersByTerm = new Map<number, NodeId>();
  readonly #votesByTerm = new Map<number, SentVote[]>();
  readonly #entries = new FirstEntries<{
    readonly node: NodeId;
    readonly entry: Entry;
    readonly previousTerm: number;
  }>();
  /**
   * For each committed index: the entry, the first node that applied it, and that node's term at the time.
   */
  readonly #committed = new Map<
    number,
    { readonly node: NodeId; readonly term: number; readonly entry: Entry }
  >();
  readonly #hashesByIndex = new Map<number, StateHash>();
  #highestCommitIndex = 0;
  readonly #initialConfig: CommittedConfig<Config>;
  /** The committed configurations after the initial one, in order. */
  readonly #configs: CommittedConfig<Config>[] = [];
  /** The configuration that the currently simulated node was using when this simulation step started. */
  #stepConfig: CommittedConfig<Config>;

  constructor(options: Options<Entry, Config>) {
    this.#options = options;
    this.#initialConfig = { config: options.initialConfig, index: 0, term: 0 };
    this.#stepConfig = this.#initialConfig;
  }

  /** Returns the committed configuration at an index, or the initial one if there is none at that index. */
  configurationAt(index: number): Config {
    return (this.#configs.findLast((committed) => committed.index === index) ?? this.#initialConfig).config;
  }

  leaderOf(term: number): NodeId | undefined {
    return this.#leadersByTerm.get(term);
  }

  get #latestConfig(): CommittedConfig<Config> {
    return this.#configs.at(-1) ?? this.#initialConfig;
  }

  /** Called when a node starts, with the term and vote that it recovered from its disk. */
  onStart(node: NodeId, { term, votedFor: vote }: TermAndVote): void {
    if (this.#isForWinner(node, term, vote)) return;
    const { diskOf, report } = this.#options;
    const { wipes } = diskOf(node);
    const earlier = this.#votesByTerm.get(term)?.find((sent) => sent.voter === node && sent.wipes === wipes);
    report(checkOneVotePerTerm(node, { term, vote, previousVote: earlier?.candidate, hasRestarted: true }));
  }

  /** Called when a node appends entries. `termBefore` is the term of the log entry that precedes them. */
  onAppend(node: NodeId, entries: readonly Entry[], termBefore: number): void {
    const { hasSameContent, report } = this.#options;
    let previousTerm = termBefore;
    for (const entry of entries) {
      const first = this.#entries.add({ node, entry, previousTerm });
      if (first !== undefined) {
        const isSameCommand = hasSameContent(first.entry, entry);
        report(
          checkLogMatching(node, {
            kind: 'shared-entry',
            entry,
            isSameCommand,
            previousTerm,
            other: first.node,
            otherPreviousTerm: first.previousTerm,
          }),
        );
      }
      previousTerm = entry.term;
    }
  }

  /**
   * Called after each simulation step that leaves a node as the leader. The first call for a term must pass
   * the log and the configuration with which the node was elected.
   */
  onLeader(node: NodeId, term: number, log: TermLog, voterConfig: VoterConfig): void {
    const { diskOf, onElection, report } = this.#options;
    const firstLeader = this.#leadersByTerm.get(term);
    if (firstLeader !== undefined) {
      report(checkOneLeaderPerTerm(node, term, firstLeader));
      return;
    }
    this.#leadersByTerm.set(term, node);
    onElection();
    const { hardState } = diskOf(node);
    const votes = this.#votesByTerm.get(term) ?? [];
    const hasVoted = (voter: NodeId): boolean =>
      voter === node
        ? hardState.term === term && hardState.votedFor === node
        : votes.some((vote) => vote.voter === voter && vote.candidate === node);
    report(checkElectionQuorum(node, { term, voterConfigs: [voterConfig], hasVoted }));
    this.#checkCompleteness({ node, term, log });
  }

  /**
   * Called before a node applies the committed entries after `lastApplied`. Determines which configuration
   * the node used to count the replicas of those entries: the last configuration that the node has applied.
   *
   * A new leader may not know yet that the latest configuration is committed, and may still use the previous
   * one. This is safe, because the quorums of the two intersect. The leader cannot be two configurations
   * behind: a node that appends a configuration knows that the previous one is committed.
   */
  beforeApplying(lastApplied: number): void {
    this.#stepConfig = this.#latestConfig;
    if (lastApplied < this.#stepConfig.index) this.#stepConfig = this.#configs.at(-2) ?? this.#initialConfig;
  }

  /** Called before a node, which is in `term`, applies `entry` as committed. */
  onCommit(node: NodeId, term: number, entry: Entry, currentLeaders: () => Iterable<Leader>): void {
    const { diskOf, hasSameContent, configIn, report } = this.#options;
    const { index } = entry;
    const first = this.#committed.get(index);
    if (first !== undefined) {
      const isSameEntry = first.entry.term === entry.term && hasSameContent(first.entry, entry);
      report(checkCommittedEntryKept(node, { kind: 'applied', index, other: first.node, isSameEntry }));
      return;
    }
    const hasEntry = (voter: NodeId): boolean => diskOf(voter).holds(entry);
    const voterConfigs = [this.#latestConfig.config, this.#stepConfig.config];
    report(checkCommitQuorum(node, { entry, voterConfigs, hasEntry, observed: 'on-disk' }));
    this.#committed.set(index, { node, term, entry });
    this.#highestCommitIndex = Math.max(this.#highestCommitIndex, index);
    const config = configIn(entry);
    if (config !== undefined) this.#addConfig(node, { config, index, term: entry.term });
    for (const leader of currentLeaders()) this.#checkCompleteness(leader);
  }

  /** Called when a node has applied the log up to `index`, with the hash of its state machine. */
  onApplied(node: NodeId, index: number, hash: string): void {
    const first = this.#hashesByIndex.get(index);
    if (first === undefined) this.#hashesByIndex.set(index, { node, hash });
    else this.#options.report(checkEqualState({ node, hash }, index, first));
  }

  /** Called when a node sends a vote. A vote request counts as the sender's vote for itself. */
  onVoteSent(voter: NodeId, term: number, candidate: NodeId): void {
    const { diskOf, report } = this.#options;
    const { wipes, hardState } = diskOf(voter);
    const votes = this.#votesByTerm.get(term) ?? [];
    this.#votesByTerm.set(term, votes);
    const own = votes.filter((vote) => vote.voter === voter);
    const other = own.find((vote) => vote.wipes === wipes && vote.candidate !== candidate);
    if (other !== undefined && this.#isForWinner(voter, term, candidate)) return;
    report(
      checkOneVotePerTerm(voter, {
        term,
        vote: candidate,
        previousVote: other?.candidate,
        hasRestarted: false,
      }),
    );
    if (!own.some((vote) => vote.candidate === candidate)) votes.push({ voter, candidate, wipes });
    if (hardState.term === term && this.#isForWinner(voter, term, hardState.votedFor)) return;
    report(checkPersistedBeforeSent(voter, { kind: 'vote', term, candidate, onDisk: hardState }));
  }

  /** Called when a node acknowledges the entries up to `index` to the leader of `term`. */
  onAcknowledgementSent(node: NodeId, term: number, index: number): void {
    const { diskOf, report } = this.#options;
    const { hardState, lastIndex } = diskOf(node);
    // Skip an acknowledgement for an earlier term. A later leader may have overwritten the entry, and a
    // single flush may have covered both the append and the truncation. The entry is then missing from the
    // disk, although the node behaved correctly.
    if (term < hardState.term) return;
    report(
      checkPersistedBeforeSent(node, { kind: 'acknowledgement', index, lastOnDisk: { index: lastIndex } }),
    );
  }

  /** A follower may replace its vote with one for the node that has already won the term. That decides nothing. */
  #isForWinner(voter: NodeId, term: number, vote: NodeId | null): boolean {
    return vote !== voter && vote === this.leaderOf(term);
  }

  #checkCompleteness(leader: Leader): void {
    const committed = this.#committed.get(this.#highestCommitIndex);
    if (committed === undefined) return;
    const { node, term, entry } = committed;
    this.#options.report(
      checkLeaderCompleteness(leader, { node, term, index: entry.index, entryTerm: entry.term }),
    );
  }

  #addConfig(node: NodeId, next: CommittedConfig<Config>): void {
    const { onConfigCommitted, report } = this.#options;
    const previous = this.#latestConfig;
    this.#configs.push(next);
    onConfigCommitted(previous, next);
    report(checkQuorumsIntersect(node, previous.config, next.config));
  }
}
