/** Tells the nemesis which nodes a fault of a round means. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import type { RunContext } from '../run-context.ts';
import type { Trigger } from '../triggers.ts';
import { missed, type Miss } from './miss.ts';
import type { Names } from './names.ts';

export interface AimedFault {
  readonly fault: Fault;
  readonly trigger: Trigger;
}

/**
 * Replaces a scenario's names by nodes.
 * @param nodes those of the fault's target
 * @param writes how many writes a node must miss to need a snapshot
 */
export function aimByName(
  { controller, observer, cluster }: RunContext,
  names: Names,
  planned: Fault,
  nodes: readonly NodeId[],
  writes: number,
): AimedFault | Miss {
  const known = [...new Set([...controller.started, ...names.named])];
  const others =
    'others' in planned && planned.others !== undefined ? names.resolve(planned.others) : undefined;
  if (others?.length === 0 || (others !== undefined && new Set([...nodes, ...others]).size === 1))
    return missed('there is no node on the other side');
  const view = {
    leader: observer.leader,
    nodes: known,
    running: [...known, ...nodes],
    spares: nodes,
    temporaryMembers: [],
  };
  const trigger = { event: names.event, view };
  const fault = { ...planned, target: nodes.join('+'), ...(others && { others: others.join('+') }) };
  if (fault.kind === 'fall-behind') return { fault: { writes, ...fault }, trigger };
  if (fault.kind !== 'membership') return { fault, trigger };
  const { memberLimits } = cluster;
  for (const [node, reason] of memberLimits?.needed ?? [])
    if (fault.change !== 'add' && nodes.includes(node))
      return missed(`the lab does not remove ${node}, because the adapter needs it: ${reason}`);
  if (
    fault.change === 'add'
      ? memberLimits?.mayJoin(fault.target) === false
      : fault.change === 'demote' && memberLimits?.rejoins === false
  )
    return missed('a removed node may not rejoin; set "rejoin" in the adapter');
  // The voters are restored after the scenario, because a store may not be able to revert each change.
  return { fault: { ...fault, stays: true }, trigger };
}
