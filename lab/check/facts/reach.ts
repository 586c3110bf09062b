/** Which nodes can have reached which others through the lab's links, period by period. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from './facts.ts';
import { cutsBy, faultsInForce, stretches, type Period } from './periods.ts';

/**
 * The nodes that could have told each other something at a time. `majorities.ts` finds those that
 * certainly could. Here an uncertain link or node (a fault that is being put in force or lifted, a node that
 * is being started) counts as working, so that no node is accused for it.
 */
export interface Reach extends Pick<Period, 'possible' | 'silent' | 'fromNs' | 'toNs' | 'endIndex'> {
  /** Every node that may ever take part. */
  readonly nodes: readonly NodeId[];
  /** Nodes that certainly did not run. */
  readonly down: ReadonlySet<NodeId>;
  /** Nodes that certainly stood still. */
  readonly paused: ReadonlySet<NodeId>;
  /** By node, the nodes to which nothing came through from it. */
  readonly cuts: ReadonlyMap<NodeId, readonly NodeId[]>;
}

/** @param also conditions beside the links and the nodes' state whose change begins another time */
export function reachesOf({ plan: { nodes }, periods }: Facts, also: readonly 'possible'[]): Reach[] {
  const conditions = ['faults', 'up', 'starting', 'paused', 'silent', ...also] as const;
  const isSame = (one: Period, other: Period): boolean =>
    conditions.every((what) => one[what] === other[what]);
  return stretches(periods, (period) => period, isSame).map((period) => {
    const { up, starting, possible, silent, fromNs, toNs, endIndex } = period;
    // While one fault is put in force or lifted, the proxies may let through data that another one holds
    // back: Toxiproxy hands on a held chunk when its chain changes, and a proxy that is stuck is made anew.
    // So nothing counts as cut then.
    const faults = faultsInForce(period);
    const down = nodes.filter((node) => !up.has(node) && !starting.has(node));
    return {
      nodes,
      possible,
      silent,
      fromNs,
      toNs,
      endIndex,
      down: new Set(faults && down),
      paused: faults === undefined ? new Set() : period.paused,
      cuts: new Map(
        [...Map.groupBy(cutsBy(faults ?? []), ({ from }) => from)].map(([from, flows]) => [
          from,
          [...new Set(flows.map(({ to }) => to))],
        ]),
      ),
    };
  });
}

export function reached(
  { nodes }: Reach,
  start: readonly NodeId[],
  leads: (from: NodeId, to: NodeId) => boolean,
): ReadonlySet<NodeId> {
  const found = new Set(start);
  // A set that grows while it is walked is walked to its end.
  for (const from of found) for (const to of nodes) if (!found.has(to) && leads(from, to)) found.add(to);
  return found;
}

/** Whether something that `from` learned may have reached `to`, on the links between the two. */
export function mayDeliver({ down, paused, silent, cuts }: Reach, from: NodeId, to: NodeId): boolean {
  if (silent.has(from) || cuts.get(from)?.includes(to) === true) return false;
  return [from, to].every((node) => !down.has(node) && !paused.has(node));
}
