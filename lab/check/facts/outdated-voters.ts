/**
 * In some designs a configuration takes effect when it is committed. A node that has the entry, but has not learned
 * of its commit, can still be elected by the previous voters, and commit further entries with them.
 */
import type { Membership, NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { firstIndex } from '../../support/first-index.ts';
import type { Connectivity } from './connectivity.ts';
import { lacksTerms, type Facts } from './facts.ts';

interface Replaced {
  readonly previous: readonly Membership[];
  /** The node that acknowledged the change. */
  readonly responder: NodeId | undefined;
}

const replacedBefore = new WeakMap<Connectivity, Replaced>();

const hasVoters = (configurations: readonly Membership[], voters: readonly NodeId[] = []): boolean =>
  configurations.some((each) => each.voters.toSorted().join() === voters.toSorted().join());

/** Returns the replaced configurations in which one of `nodes` may have led during an operation. */
export function outdatedConfigurations(
  facts: Facts,
  connectivity: Connectivity,
  nodes: ReadonlySet<NodeId>,
  { startNs, endNs }: Operation,
): readonly Membership[] {
  const replaced = replacedBefore.get(connectivity) ?? findReplaced(facts, connectivity);
  replacedBefore.set(connectivity, replaced);
  const mayLead = (node: NodeId): boolean => {
    const polls = facts.pollsByNode.get(node) ?? [];
    const before = polls[firstIndex(polls, ({ answeredNs }) => answeredNs > startNs) - 1]?.status;
    const after = polls[firstIndex(polls, ({ askedNs }) => askedNs >= endNs)]?.status;
    const hasLearned = node === replaced.responder || hasVoters(connectivity.possible, before?.voters);
    // A follower needs a new term to lead.
    const keptFollowing = before?.role === 'follower' && before.term === after?.term && !lacksTerms(facts);
    return !hasLearned && !keptFollowing;
  };
  return replaced.previous.filter(({ voters }) => voters.some((node) => nodes.has(node) && mayLead(node)));
}

function findReplaced({ periods, history }: Facts, { possible, endIndex }: Connectivity): Replaced {
  const isReplaced = ({ voters }: Membership): boolean => !hasVoters(possible, voters);
  const last = periods.findLast((period) => period.endIndex < endIndex && period.possible.some(isReplaced));
  const end = last && history[last.endIndex];
  return {
    previous: last?.possible.filter(isReplaced) ?? [],
    responder: end?.f === 'change-membership' && end.type === 'ok' ? end.node : undefined,
  };
}
