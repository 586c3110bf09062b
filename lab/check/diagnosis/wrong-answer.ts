/**
 * Names the rule that is broken by answers which no order explains. If an answer misses an earlier write, the
 * node's `/status` decides: either the node had not applied the write yet and was asked too early, or it has
 * lost the write since.
 */
import type { NodeId } from '../../formats/history/history.ts';
import { hasWritten, type Operation } from '../../formats/history/operations.ts';
import { attemptsOf, nodeOf } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import type { Poll } from '../facts/polls.ts';
import { isAnsweredAlone } from '../properties/quorum.ts';
import type { RaftRuleName } from '../invariants/catalogue.ts';
import { differentHashes } from '../properties/status/equal-hashes.ts';
import { restoredUpTo } from './different-hashes.ts';

/**
 * @param core the operations that cannot be ordered
 * @param isAborted whether an operation took effect against its answer
 * @returns undefined if the rule is uncertain
 */
export function ruleOfAnswers(
  facts: Facts,
  core: readonly Operation[],
  isAborted: boolean,
): RaftRuleName | undefined {
  if (isAborted) {
    if (core.some(({ outcome }) => outcome === 'fail')) return 'no-means-never';
    return core.some((operation) => attemptsOf(operation) !== undefined) ? 'retries-once' : undefined;
  }
  const isReadAlone = core.some(
    (operation) => !hasWritten(operation.completion) && isAnsweredAlone(facts, operation),
  );
  return isReadAlone ? 'reads-need-round' : ruleOfOldAnswer(facts, core);
}

function ruleOfOldAnswer(facts: Facts, core: readonly Operation[]): RaftRuleName | undefined {
  const [read, ...others] = core.toSorted((a, b) => b.startNs - a.startNs);
  if (read?.outcome !== 'ok' || hasWritten(read.completion)) return undefined;
  const [missed] = others.filter(({ endNs }) => endNs < read.startNs).toSorted((a, b) => b.endNs - a.endNs);
  // If logs differ, that is the cause.
  if (missed === undefined || differentHashes(facts).findings.length > 0) return undefined;
  const wasOpen = ({ startNs, endNs }: Operation): boolean =>
    startNs < missed.startNs && endNs > missed.startNs;
  if (others.some((one) => wasOpen(one) && attemptsOf(one) !== undefined)) return 'retries-once';
  const states = statesBehind(facts, read);
  const [after, upTo] = [placeBefore(facts, missed), placeAfter(facts, missed)];
  const isBehind = ({ node, after: poll }: State): boolean =>
    (poll?.status.appliedIndex ?? Infinity) <= after && hasNewerLeader(facts, node, read, after);
  if (states.some(isBehind)) {
    const isDeposed = states.some(({ node }) => leadsNoMore(facts, node, read));
    return isDeposed ? 'reads-need-round' : 'reads-wait-for-applying';
  }
  // Each had applied it, and one goes back to a snapshot that was to have it.
  const all = states.flatMap(({ before }) => before ?? []);
  const hadIt = states.every(({ before }) => (before?.status.appliedIndex ?? 0) >= upTo);
  return hadIt && all.some((poll) => restoredUpTo(facts, poll) >= upTo) ? 'snapshots-are-whole' : undefined;
}

/** Long enough for every node to have told its status. */
const aroundNs = 3e8;

/** A node whose state an answer may show, as it was just before the question and just after the answer. */
interface State {
  readonly node: NodeId;
  readonly before: Poll | undefined;
  readonly after: Poll | undefined;
}

/** The node that answered, and the leader that it may have asked. */
function statesBehind({ pollsByNode }: Facts, read: Operation): State[] {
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

/** A write stands behind everything that was committed when it was asked for. */
function placeBefore({ polls }: Facts, { startNs }: Operation): number {
  const earlier = polls.filter(({ answeredNs }) => answeredNs < startNs);
  return Math.max(0, ...earlier.map(({ status }) => status.commitIndex ?? 0));
}

/** It stands no later than the end of the next leader's log. */
function placeAfter({ polls }: Facts, { endNs }: Operation): number {
  let latestTerm = 0;
  for (const { askedNs, status } of polls) {
    if (askedNs > endNs && status.role === 'leader' && status.term >= latestTerm)
      return status.lastLogIndex ?? Infinity;
    latestTerm = Math.max(latestTerm, status.term);
  }
  return Infinity;
}

/** Whether another node leads with a log that goes beyond `index`, so that the write was not lost. */
function hasNewerLeader(
  { polls }: Facts,
  node: NodeId,
  { startNs, endNs }: Operation,
  index: number,
): boolean {
  const around = polls.filter(
    ({ askedNs, answeredNs }) => answeredNs > startNs - aroundNs && askedNs < endNs + aroundNs,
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

/** Whether the node still said that it leads when another one led a later term. */
function leadsNoMore({ polls }: Facts, node: NodeId, read: Operation): boolean {
  const earlier = polls.filter(
    ({ status, answeredNs }) => status.role === 'leader' && answeredNs < read.endNs,
  );
  const own = earlier.findLast((poll) => poll.node === node);
  return own !== undefined && earlier.some(({ status }) => status.term > own.status.term);
}
