/**
 * In some designs a configuration takes effect when it is committed. A node that has the entry, but has not learned
 * of its commit, can still be elected by the previous voters, and commit further entries with them.
 */
import type { Membership, NodeId } from '../../formats/history/history.ts';
import { firstIndex } from '../../support/first-index.ts';
import type { Connectivity } from './connectivity.ts';
import type { Facts } from './facts.ts';

interface Replaced {
  readonly previous: readonly Membership[];
  /** The node that acknowledged the change. */
  readonly responder: NodeId | undefined;
}

const replacedBefore = new WeakMap<Connectivity, Replaced>();

const hasVoters = (configurations: readonly Membership[], voters: readonly NodeId[] = []): boolean =>
  configurations.some((each) => each.voters.toSorted().join() === voters.toSorted().join());

/** Returns the replaced configurations in which one of `nodes` may lead, because it is not known to have left them. */
export function outdatedConfigurations(
  facts: Facts,
  connectivity: Connectivity,
  nodes: ReadonlySet<NodeId>,
  atNs: number,
): readonly Membership[] {
  const replaced = replacedBefore.get(connectivity) ?? findReplaced(facts, connectivity);
  replacedBefore.set(connectivity, replaced);
  const hasLearned = (node: NodeId): boolean => {
    const polls = facts.pollsByNode.get(node) ?? [];
    const latest = polls[firstIndex(polls, ({ answeredNs }) => answeredNs > atNs) - 1];
    return node === replaced.responder || hasVoters(connectivity.possible, latest?.status.voters);
  };
  return replaced.previous.filter(({ voters }) =>
    voters.some((node) => nodes.has(node) && !hasLearned(node)),
  );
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
