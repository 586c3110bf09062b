/**
 * When there was a running majority, of every configuration that may be in force, that Raft promises to serve
 * through: fully connected, undisturbed, reachable for clients, and cut off in both directions from every
 * other node that runs. A time in which anything is uncertain (a fault being put in force or lifted, a cut in
 * one direction, a bridge) does not count.
 */
import { holdsUp } from '../../formats/plan/plan.ts';
import { isQuorum, possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from './facts.ts';
import { faultsInForce, isCut, stretches, type Period, type Span } from './periods.ts';

interface Majority {
  readonly nodes: readonly NodeId[];
  /** The possible voters among them. */
  readonly voters: readonly NodeId[];
}

/** A time during which the same nodes, a majority among them, could serve. */
export type Serving = Majority & Span;

/** The stretches of the phase in which clients and faults run, in order. */
export function servingStretches({ periods }: Facts): Serving[] {
  const working = periods.filter(({ phase }) => phase === 'faults');
  const isSame = (one: Majority, other: Majority): boolean =>
    one.nodes.join() === other.nodes.join() && one.voters.join() === other.voters.join();
  return stretches(working, servingMajority, isSame).filter(({ fromNs, toNs }) => toNs > fromNs);
}

/** How one direction of a link is: free, cut whole, or anything between. */
type FlowState = 'clean' | 'cut' | 'murky';

function servingMajority(period: Period): Majority | undefined {
  const faults = faultsInForce(period);
  if (faults === undefined) return undefined;
  const flows = new Map<string, FlowState>();
  const troubled = new Set(faults.flatMap(({ fault, nodes }) => (holdsUp(fault) ? nodes : [])));
  for (const rule of faults.flatMap(({ rules }) => rules)) {
    const { flow } = rule;
    const name = flowName(flow.from, flow.to);
    if (flow.from === 'clients') troubled.add(flow.to);
    else if (flow.to === 'clients') troubled.add(flow.from);
    else if (isCut(rule)) flows.set(name, 'cut');
    else if (flows.get(name) !== 'cut') flows.set(name, 'murky');
  }
  const between = (from: NodeId, to: NodeId): FlowState => flows.get(flowName(from, to)) ?? 'clean';
  const apart = (a: NodeId, b: NodeId): boolean => between(a, b) === 'cut' && between(b, a) === 'cut';

  const { possible } = period;
  const majority = groups([...period.up], apart).find((group) =>
    isQuorum(possible, (node) => group.includes(node)),
  );
  if (majority === undefined || majority.some((node) => troubled.has(node))) return undefined;
  const isConnected = majority.every((a) => majority.every((b) => a === b || between(a, b) === 'clean'));
  if (!isConnected) return undefined;
  const voters = possibleVoters(possible);
  return { nodes: majority, voters: majority.filter((node) => voters.includes(node)) };
}

function flowName(from: string, to: string): string {
  return `${from}>${to}`;
}

/** Splits the nodes into groups, between which all are apart. */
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
