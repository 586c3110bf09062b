/** Computes, for each period, which nodes may have been able to reach each other over the lab's links. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from './facts.ts';
import { cutsBy, activeFaultsOf, mergePeriods, type Period } from './periods.ts';

/**
 * An upper bound on the connectivity during an interval (`majorities.ts` computes a lower bound). A link or
 * node in an unknown state counts as working, so that uncertainty never causes a failure. The state is
 * unknown while a node is starting, and while a fault is being injected or healed.
 */
export interface Connectivity extends Pick<Period, 'possible' | 'silent' | 'fromNs' | 'toNs' | 'endIndex'> {
  /** All nodes of the plan, including spares. */
  readonly nodes: readonly NodeId[];
  /** The nodes that were definitely not running. */
  readonly down: ReadonlySet<NodeId>;
  /** The nodes that were definitely paused. */
  readonly paused: ReadonlySet<NodeId>;
  /** For each sender, the nodes to which its traffic was blocked. */
  readonly cuts: ReadonlyMap<NodeId, readonly NodeId[]>;
}

/**
 * Splits the run into intervals, starting a new one whenever the state of a link or of a node changes.
 * @param also further fields of `Period` whose change starts a new interval
 */
export function connectivityOf(
  { plan: { nodes }, periods }: Facts,
  also: readonly 'possible'[],
): Connectivity[] {
  const conditions = ['faults', 'up', 'starting', 'paused', 'silent', ...also] as const;
  const isSame = (one: Period, other: Period): boolean =>
    conditions.every((what) => one[what] === other[what]);
  return mergePeriods(periods, (period) => period, isSame).map((period) => {
    const { up, starting, possible, silent, fromNs, toNs, endIndex } = period;
    // While any fault is being injected or healed, no link counts as cut, because data may then leak through
    // another fault's cut. This happens in two ways. Toxiproxy forwards held data whenever its list of faults
    // ("toxics") changes. And the lab recreates a proxy if it is stuck.
    const faults = activeFaultsOf(period);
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

/** Returns the nodes that are reachable from `start` in any number of hops. */
export function reachableFrom(
  { nodes }: Connectivity,
  start: readonly NodeId[],
  hasLink: (from: NodeId, to: NodeId) => boolean,
): ReadonlySet<NodeId> {
  const found = new Set(start);
  // Iterating over a Set also visits the elements that are added during the iteration.
  for (const from of found) for (const to of nodes) if (!found.has(to) && hasLink(from, to)) found.add(to);
  return found;
}

/** Returns whether the direct link from `from` to `to` may have delivered a message during the interval. */
export function mayDeliver({ down, paused, silent, cuts }: Connectivity, from: NodeId, to: NodeId): boolean {
  if (silent.has(from) || cuts.get(from)?.includes(to) === true) return false;
  return [from, to].every((node) => !down.has(node) && !paused.has(node));
}
