import { possibleVoters } from '../formats/history/configurations.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { View } from './nemesis/nemesis.ts';
import type { RunContext } from './run-context.ts';

/**
 * Returns the current state of the cluster, from which a fault chooses its target nodes.
 * @param targets the target nodes of each plan step that has started, by step id
 */
export function viewOf(
  { plan, keeper, observer, configurations }: RunContext,
  targets: ReadonlyMap<string, readonly NodeId[]>,
): View {
  const { possible } = configurations;
  const isMember = (node: NodeId): boolean =>
    possible.some(({ voters, learners }) => voters.includes(node) || learners.includes(node));
  const { started, running } = keeper;
  // An initial voter never counts as a spare node, even while it is removed from the cluster. The plan step
  // that removed the voter will add it back.
  const outsiders = plan.nodes.filter((node) => !plan.voters.includes(node));
  const spares = outsiders.filter((node) => !isMember(node));
  return {
    nodes: started,
    running,
    leader: observer.leader,
    possible,
    voters: possibleVoters(possible),
    spares: [
      ...spares.filter((node) => !started.includes(node)),
      ...spares.filter((node) => running.includes(node)),
    ],
    temporaryMembers: outsiders.filter(isMember),
    targetsOfStep: (step) => targets.get(step),
    status: (node) => observer.status(node),
  };
}
