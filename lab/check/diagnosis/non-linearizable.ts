/**
 * Names the Raft rule that explains a non-linearizable history. A node's response may miss an earlier write
 * for two reasons: the node has not applied the write yet, or has lost it. The node's `/status` shows which.
 */
import type { NodeId } from '../../formats/history/history.ts';
import { hasWritten, type Operation } from '../../formats/history/operations.ts';
import { attemptsOf, nodeOf } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import type { Poll } from '../facts/polls.ts';
import { isServedWithoutQuorum } from '../properties/quorum.ts';
import type { RaftRuleName } from '../rules/rules.ts';
import { differentHashes } from '../properties/status/equal-hashes.ts';
import { restoredUpTo } from './different-hashes.ts';

/**
 * Returns the Raft rule whose violation explains the operations, or undefined if that is uncertain.
 * @param core the operations that cannot be linearized
 * @param isAborted whether an operation took effect although its response reported that it had not
 */
export function ruleOfResponses(
  facts: Facts,
  core: readonly Operation[],
  isAborted: boolean,
): RaftRuleName | undefined {
  if (isAborted) {
    if (core.some(({ outcome }) => outcome === 'fail')) return 'no-means-never';
    return core.some((operation) => attemptsOf(operation) !== undefined) ? 'retries-once' : undefined;
  }
  const isReadAlone = core.some(
    (operation) => !hasWritten(operation.completion) && isServedWithoutQuorum(facts, operation),
  );
  return isReadAlone ? 'reads-need-round' : ruleOfStaleResponse(facts, core);
}

function ruleOfStaleResponse(facts: Facts, core: readonly Operation[]): RaftRuleName | undefined {
  const [read, ...others] = core.toSorted((a, b) => b.startNs - a.startNs);
  if (read?.outcome !== 'ok' || hasWritten(read.completion)) return undefined;
  const [missed] = others.filter(({ endNs }) => endNs < read.startNs).toSorted((a, b) => b.endNs - a.endNs);
  // If the nodes report different state hashes, the diverged state is the cause, and is diagnosed separately.
  if (missed === undefined || differentHashes(facts).findings.length > 0) return undefined;
  const wasOpen = ({ startNs, endNs }: Operation): boolean =>
    startNs < missed.startNs && endNs > missed.startNs;
  if (others.some((other) => wasOpen(other) && attemptsOf(other) !== undefined)) return 'retries-once';
  const states = statesServing(facts, read);
  const [after, upTo] = [indexBefore(facts, missed), indexAtOrAfter(facts, missed)];
  const isBehind = ({ node, after: poll }: State): boolean =>
    (poll?.status.appliedIndex ?? Infinity) <= after && hasNewerLeader(facts, node, read, after);
  if (states.some(isBehind)) {
    const isDeposed = states.some(({ node }) => isDeposedLeader(facts, node, read));
    return isDeposed ? 'reads-need-round' : 'reads-wait-for-applying';
  }
  // An incomplete snapshot is the likely cause if two conditions hold. First, every node that may have served
  // the read had applied the missed write. Second, one of those nodes had restored a snapshot that covers the
  // write.
  // Contradictory bounds show that the leader has lost its log instead.
  if (upTo <= after) return undefined;
  const all = states.flatMap(({ before }) => before ?? []);
  const hadIt = states.every(({ before }) => (before?.status.appliedIndex ?? 0) >= upTo);
  return hadIt && all.some((poll) => restoredUpTo(facts, poll) >= upTo) ? 'snapshots-are-whole' : undefined;
}

/** How far before and after a read to search for statuses. Every node is polled within this time. */
const statusWindowNs = 3e8;

/**
 * A node that may have served a read. `before` is the node's status just before the request, and `after` is
 * its status just after the response.
 */
interface State {
  readonly node: NodeId;
  readonly before: Poll | undefined;
  readonly after: Poll | undefined;
}

/**
 * Returns the nodes that may have served the read: the node that responded, and its leader, to which it may
 * have forwarded the read.
 */
function statesServing({ pollsByNode }: Facts, read: Operation): State[] {
  const stateOf = (node: NodeId): State => {
    const polls = pollsByNode.get(node) ?? [];
    return {
      node,
      before: polls.findLast(({ answeredNs }) => answeredNs < read.startNs),
      after: polls.find(({ askedNs }) => askedNs > read.endNs),
    };
  };
  const own = stateOf(nodeOf(read));
  const leader = own.before?.status.leader ?? own.node;
  return leader === own.node ? [own] : [own, stateOf(leader)];
}

/**
 * Returns a lower bound for the log index of a write: the highest commit index that any node reported before
 * the write started. The write's entry comes after that index.
 */
function indexBefore({ polls }: Facts, { startNs }: Operation): number {
  const earlier = polls.filter(({ answeredNs }) => answeredNs < startNs);
  return Math.max(0, ...earlier.map(({ status }) => status.commitIndex ?? 0));
}

/**
 * Returns an upper bound for the log index of a write. The bound is the `lastLogIndex` in the first status
 * that a leader reported after the write completed.
 */
function indexAtOrAfter({ polls }: Facts, { endNs }: Operation): number {
  let latestTerm = 0;
  for (const { askedNs, status } of polls) {
    if (askedNs > endNs && status.role === 'leader' && status.term >= latestTerm)
      return status.lastLogIndex ?? Infinity;
    latestTerm = Math.max(latestTerm, status.term);
  }
  return Infinity;
}

/**
 * Returns whether a node other than `node` was the latest leader around the time of the operation, and had
 * entries after `index`. If so, `node` was merely behind, and the cluster had not lost the missing write.
 */
function hasNewerLeader(
  { polls }: Facts,
  node: NodeId,
  { startNs, endNs }: Operation,
  index: number,
): boolean {
  const around = polls.filter(
    ({ askedNs, answeredNs }) => answeredNs > startNs - statusWindowNs && askedNs < endNs + statusWindowNs,
  );
  const term = Math.max(0, ...around.map(({ status }) => status.term));
  return around.some(
    (poll) =>
      poll.node !== node &&
      poll.status.role === 'leader' &&
      poll.status.term === term &&
      (poll.status.lastLogIndex ?? 0) > index,
  );
}

/**
 * Returns whether the node still claimed to be the leader when another node was the leader of a later term.
 */
function isDeposedLeader({ polls }: Facts, node: NodeId, read: Operation): boolean {
  const earlier = polls.filter(({ answeredNs }) => answeredNs < read.endNs);
  const own = earlier.findLast((poll) => poll.node === node && poll.answeredNs < read.startNs);
  if (own?.status.role !== 'leader') return false;
  return earlier.some(({ status }) => status.role === 'leader' && status.term > own.status.term);
}
