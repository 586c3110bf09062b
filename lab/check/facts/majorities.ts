/**
 * Finds the intervals in which Raft guarantees availability. In such an interval, a group of running nodes:
 * - is a majority of every configuration that may be in effect, even without its damaged nodes,
 * - is fully connected, free of faults, and reachable by clients, and
 * - is partitioned in both directions from all other running nodes.
 * Ambiguous intervals are excluded: while a fault is being injected or healed, and during one-way or bridge
 * partitions.
 */
import { blocksNode } from '../../formats/plan/plan.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import { mustServe, possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from './facts.ts';
import { activeFaultsOf, isCut, mergePeriods, type Period, type Span, type Conditions } from './periods.ts';

interface Majority {
  readonly nodes: readonly NodeId[];
  /** The members of `nodes` that are voters in at least one configuration that may be in effect. */
  readonly voters: readonly NodeId[];
}

/** An interval in which the same majority was able to serve requests. */
export type ServingInterval = Majority & Span;

/** Returns the intervals of the `faults` phase in which a majority was able to serve requests, in order. */
export function servingIntervals({ periods, guarantees }: Facts): ServingInterval[] {
  const working = periods.filter(({ phase }) => phase === 'faults');
  const isSame = (one: Majority, other: Majority): boolean =>
    one.nodes.join() === other.nodes.join() && one.voters.join() === other.voters.join();
  const underLoad = (period: Period): Majority | undefined =>
    period.faults.values().some(({ fault }) => fault.kind === 'quiet')
      ? undefined
      : servingMajority(period, guarantees);
  return mergePeriods(working, underLoad, isSame).filter(({ fromNs, toNs }) => toNs > fromNs);
}

/** The state of one direction of a link. `degraded` is any fault short of a full cut, such as latency. */
type FlowState = 'clean' | 'cut' | 'degraded';

/** Unimpaired nodes that include a majority and reach no other node. Each of their links works or is cut both ways. */
export interface Component {
  readonly nodes: readonly NodeId[];
  /** The pairs that cannot reach each other directly. If there is one, the partition is partial. */
  readonly cuts: readonly (readonly [NodeId, NodeId])[];
}

function servingMajority(period: Conditions, guarantees: Guarantees): Majority | undefined {
  const component = majorityComponent(period, guarantees);
  if (component === undefined || component.cuts.length > 0) return undefined;
  const voters = possibleVoters(period.possible);
  return { nodes: component.nodes, voters: component.nodes.filter((node) => voters.includes(node)) };
}

export function majorityComponent(period: Conditions, guarantees: Guarantees): Component | undefined {
  const faults = activeFaultsOf(period);
  if (faults === undefined) return undefined;
  const flows = new Map<string, FlowState>();
  const impaired = new Set(faults.flatMap(({ fault, nodes }) => (blocksNode(fault) ? nodes : [])));
  for (const rule of faults.flatMap(({ rules }) => rules)) {
    const { flow } = rule;
    const name = flowName(flow.from, flow.to);
    if (flow.from === 'clients') impaired.add(flow.to);
    else if (flow.to === 'clients') impaired.add(flow.from);
    else if (isCut(rule)) flows.set(name, 'cut');
    else if (flows.get(name) !== 'cut') flows.set(name, 'degraded');
  }
  const between = (from: NodeId, to: NodeId): FlowState => flows.get(flowName(from, to)) ?? 'clean';
  const apart = (a: NodeId, b: NodeId): boolean => between(a, b) === 'cut' && between(b, a) === 'cut';

  const { possible } = period;
  const majority = groups([...period.up], apart).find((group) =>
    mustServe(
      possible,
      group.filter((node) => !period.damaged.has(node)),
      guarantees,
    ),
  );
  if (majority === undefined || majority.some((node) => impaired.has(node))) return undefined;
  const cuts = majority
    .flatMap((a, at) => majority.slice(at + 1).map((b) => [a, b] as const))
    .filter(([a, b]) => between(a, b) !== 'clean' || between(b, a) !== 'clean');
  return cuts.every(([a, b]) => apart(a, b)) ? { nodes: majority, cuts } : undefined;
}

function flowName(from: string, to: string): string {
  return `${from}>${to}`;
}

/** Returns the connected components of the nodes. Two nodes are connected unless `apart` returns true. */
export function groups(nodes: readonly NodeId[], apart: (a: NodeId, b: NodeId) => boolean): NodeId[][] {
  const found: NodeId[][] = [];
  const left = new Set(nodes);
  for (const start of nodes) {
    if (!left.delete(start)) continue;
    const group = [start];
    for (const member of group) {
      for (const other of left) {
        if (apart(member, other)) continue;
        left.delete(other);
        group.push(other);
      }
    }
    found.push(group.toSorted());
  }
  return found;
}
