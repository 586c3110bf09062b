/** When terms started, and when entries were acknowledged and committed. Used to check the timing of client responses. */
import { isCommitQuorum, type CommitRule } from '../../../formats/history/configurations.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { RpcResponse, Call } from '../../../formats/history/rpc.ts';
import { firstIndex } from '../../../support/first-index.ts';
import type { SentEntry } from './entries.ts';
import { commitIndexIn, isBindingVoteRequest, matchIndexIn } from './rpc-facts.ts';

/** Records when an increasing number, such as a commit index, reached each of its values. */
class HighWaterMark {
  readonly #steps: { readonly value: number; readonly timeNs: number }[] = [];

  raise(value: number, timeNs: number): void {
    if (value > (this.#steps.at(-1)?.value ?? 0)) this.#steps.push({ value, timeNs });
  }

  /** Returns when the number first reached `value`, or Infinity. */
  reachedNs(value: number): number {
    return this.#steps[firstIndex(this.#steps, (step) => step.value >= value)]?.timeNs ?? Infinity;
  }
}

type MarksByNode = Map<NodeId, HighWaterMark>;

function raise(marks: MarksByNode, node: NodeId, value: number, timeNs: number): void {
  const mark = marks.get(node) ?? new HighWaterMark();
  marks.set(node, mark);
  mark.raise(value, timeNs);
}

function reachedNs(mark: HighWaterMark | undefined, value: number): number {
  return mark?.reachedNs(value) ?? Infinity;
}

interface Leadership {
  readonly leader: NodeId;
  /** The commit index that the leader has sent. */
  readonly commitIndex: HighWaterMark;
  /** The match index of each follower, from responses that reached the leader. */
  readonly matchIndexes: MarksByNode;
}

export type VoterSets = readonly {
  readonly voters: readonly NodeId[];
  /** For an outdated set, the index of its successor. A leader may use the set until it has committed that index. */
  readonly untilIndex?: number;
}[];

export class TermTimeline {
  /** The leadership of each term, keyed by the term. */
  readonly #leaderships = new Map<number, Leadership>();
  /** The highest term in which each node was a candidate or the leader. */
  readonly #activeTerms: MarksByNode = new Map();
  /** For each follower, the highest log index that the follower has stored and knows to be committed. */
  readonly #followerCommits: MarksByNode = new Map();

  addRequest(from: NodeId, request: Call, timeNs: number): void {
    const { type, term } = request;
    const isLeader = type === 'AppendEntries' || type === 'InstallSnapshot';
    if (isLeader || isBindingVoteRequest(request)) raise(this.#activeTerms, from, term, timeNs);
    if (!isLeader) return;
    const leadership = this.#leaderships.get(term) ?? {
      leader: from,
      commitIndex: new HighWaterMark(),
      matchIndexes: new Map(),
    };
    this.#leaderships.set(term, leadership);
    leadership.commitIndex.raise(commitIndexIn(request), timeNs);
  }

  addResponse(follower: NodeId, request: Call, response: RpcResponse, timeNs: number): void {
    const leadership = this.#leaderships.get(request.term);
    const matchIndex = matchIndexIn(request, response);
    if (leadership === undefined || matchIndex === undefined) return;
    raise(leadership.matchIndexes, follower, matchIndex, timeNs);
    raise(this.#followerCommits, follower, Math.min(matchIndex, commitIndexIn(request)), timeNs);
  }

  /** Returns the first node that sent a request as the leader of this term. */
  leaderOf(term: number): NodeId | undefined {
    return this.#leaderships.get(term)?.leader;
  }

  /**
   * Returns whether, by `byNs`, a leader had reported the entry as committed or a quorum had acknowledged it. A sole
   * voter elects itself and commits without any message, so it may have committed any entry.
   */
  mayBeCommitted(
    { index, term, timeNs }: SentEntry,
    byNs: number,
    voterSets: VoterSets,
    commitRule: CommitRule,
  ): boolean {
    const mayHaveCommitted = ({ leader, commitIndex, matchIndexes }: Leadership): boolean => {
      if (commitIndex.reachedNs(index) <= byNs) return true;
      const hasEntry = (node: NodeId): boolean =>
        node === leader || reachedNs(matchIndexes.get(node), index) <= byNs;
      return voterSets.some(
        ({ voters, untilIndex }) =>
          isCommitQuorum(voters.filter(hasEntry).length, voters.length, commitRule) &&
          (untilIndex === undefined || (untilIndex < index && commitIndex.reachedNs(untilIndex) > timeNs)),
      );
    };
    // A long run has many terms, but most entries are committed in their own.
    const own = this.#leaderships.get(term);
    if (own !== undefined && mayHaveCommitted(own)) return true;
    if ([...this.#leaderships].some(([later, leadership]) => later > term && mayHaveCommitted(leadership)))
      return true;
    const wasReplaced = (untilIndex: number): boolean =>
      [...this.#leaderships.values()].some(({ commitIndex }) => commitIndex.reachedNs(untilIndex) <= timeNs);
    return voterSets.some(
      ({ voters, untilIndex }) =>
        voters.length === 1 && (untilIndex === undefined || !wasReplaced(untilIndex)),
    );
  }

  /**
   * Returns the earliest time at which a leader announced the entry as committed, or Infinity. Only leaders
   * that sent this entry count.
   */
  committedNs({ index, leaderTerms }: SentEntry): number {
    return Math.min(
      ...[...leaderTerms].map((term) => reachedNs(this.#leaderships.get(term)?.commitIndex, index)),
    );
  }

  /** Returns the latest term in which the node had been the leader by the time `byNs`. */
  lastTermLedBy(node: NodeId, byNs: number): number | undefined {
    const terms = [...this.#leaderships]
      .filter(([term, { leader }]) => leader === node && reachedNs(this.#activeTerms.get(node), term) <= byNs)
      .map(([term]) => term);
    return terms.length === 0 ? undefined : Math.max(...terms);
  }

  /** Returns the nodes that became a candidate or the leader in a term after `term`, the earliest first. */
  candidatesAfter(term: number): readonly { readonly node: NodeId; readonly timeNs: number }[] {
    return [...this.#activeTerms]
      .map(([node, terms]) => ({ node, timeNs: terms.reachedNs(term + 1) }))
      .filter(({ timeNs }) => timeNs < Infinity)
      .toSorted((a, b) => a.timeNs - b.timeNs);
  }

  /** Returns whether the node has the committed entry at `index` and has learned that it is committed. */
  hasLearnedCommit(node: NodeId, index: number): boolean {
    const ownTerms = [...this.#leaderships.values()].filter(({ leader }) => leader === node);
    const marks = [this.#followerCommits.get(node), ...ownTerms.map(({ commitIndex }) => commitIndex)];
    return marks.some((mark) => reachedNs(mark, index) < Infinity);
  }
}
