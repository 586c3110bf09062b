import { possibleVoters } from '../formats/history/configurations.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { Step } from '../formats/plan/plan.ts';
import type { NemesisView } from './nemesis/nemesis.ts';
import type { RunContext } from './run-context.ts';

function addsForGood({ round, fault }: Step): boolean {
  return round !== undefined && fault.kind === 'membership' && fault.change === 'add' && fault.stays === true;
}

/**
 * Returns the current state of the cluster, from which a fault chooses its target nodes.
 * @param targets the target nodes of each plan step that has started, by step id
 */
export function viewOf(
  { plan, cluster: { memberLimits, takesSnapshots }, controller, observer, configurations }: RunContext,
  targets: ReadonlyMap<string, readonly NodeId[]>,
): NemesisView {
  const { possible } = configurations;
  const isMember = (node: NodeId): boolean =>
    possible.some(({ voters, learners }) => voters.includes(node) || learners.includes(node));
  const { started, running } = controller;
  // The lab has stopped a store's removed nodes, so a fault there would be counted without having an effect.
  const isStopped = (node: NodeId): boolean =>
    memberLimits !== undefined &&
    !isMember(node) &&
    (plan.voters.includes(node) || !memberLimits.mayJoin(node));
  // An initial voter never counts as a spare node, even while it is removed from the cluster. The plan step
  // that removed the voter will add it back.
  const outsiders = plan.nodes.filter((node) => !plan.voters.includes(node));
  const spares = outsiders.filter((node) => !isMember(node) && memberLimits?.mayJoin(node) !== false);
  const joiners = outsiders.filter(isMember);
  return {
    nodes: started,
    running: running.filter((node) => !isStopped(node)),
    leader: observer.leader,
    possible,
    voters: possibleVoters(possible),
    spares: [
      ...spares.filter((node) => !started.includes(node)),
      ...spares.filter((node) => running.includes(node)),
    ],
    temporaryMembers: joiners.length > 0 && plan.schedule.some(addsForGood) ? [] : joiners,
    memberLimits,
    takesSnapshots,
    targetsOfStep: (step) => (targets.get(step)?.some(isStopped) === true ? undefined : targets.get(step)),
    status: (node) => observer.status(node),
  };
}
