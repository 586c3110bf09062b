/** Follows the role and the term of each node, as its trace, its messages and its statuses report them. */
import {
  initialNode,
  unknownTerm,
  type Moment,
  type NodeMoment,
  type NodeLifecycle,
} from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { TraceEvent, Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { cutsBy, type Period, type Span } from '../../check/facts/periods.ts';

type RoleAndTerm = Pick<NodeMoment, 'role' | 'term'>;
type RoleChange = RoleAndTerm & { readonly timeNs: number };

/** Returns a function that computes the state of the cluster at a given time. Its nodes have no logs. */
export function watchedCluster(facts: Facts, traces: Traces): (atNs: number) => Moment {
  const changes = new Map([...traces].map(([node, trace]) => [node, roleChanges(node, trace)]));
  return (atNs) => {
    const period = facts.periods.findLast(({ fromNs }) => fromNs <= atNs);
    const nodes = facts.plan.nodes
      .filter((id) => isPresent(id, period, facts))
      .map((id): NodeMoment => {
        const { role, term } = lastReport(id, changes.get(id) ?? [], facts, atNs);
        return { ...initialNode(id), state: stateOf(id, period), role, term };
      });
    return { atNs, nodes, transmissions: [], cuts: cutsIn(period) };
  };
}

function roleChanges(node: NodeId, trace: readonly TraceEvent[]): RoleChange[] {
  const changes: RoleChange[] = [];
  for (const { line, timeNs } of trace) {
    if (line.raft !== 'start' && line.raft !== 'vote' && line.raft !== 'leader' && line.raft !== 'ack')
      continue;
    const last = changes.at(-1);
    const isNews =
      line.term > (last?.term ?? unknownTerm) || (line.term === last?.term && last.role === 'candidate');
    if (line.raft === 'ack' && !isNews) continue;
    const isCandidate = line.raft === 'vote' && line.vote === node;
    const role = line.raft === 'leader' ? 'leader' : isCandidate ? 'candidate' : 'follower';
    changes.push({ role, term: line.term, timeNs });
  }
  return changes;
}

/** Takes the trace or the status, whichever is more recent. A report from before a restart does not count. */
function lastReport(id: NodeId, changes: readonly RoleChange[], facts: Facts, atNs: number): RoleAndTerm {
  const sinceNs = facts.periods.findLast(({ fromNs, down }) => fromNs <= atNs && down.has(id))?.fromNs ?? 0;
  const isCurrent = (ns: number): boolean => ns >= sinceNs && ns <= atNs;
  const traced = changes.findLast(({ timeNs }) => isCurrent(timeNs));
  const poll = facts.pollsByNode.get(id)?.findLast(({ answeredNs }) => isCurrent(answeredNs));
  if (poll !== undefined && traced !== undefined) {
    const { status, askedNs } = poll;
    return status.term > traced.term || (status.term === traced.term && askedNs > traced.timeNs)
      ? status
      : traced;
  }
  const { role = 'unknown', term = unknownTerm } =
    traced ??
    (poll ?? facts.partialPolls.findLast(({ node, answeredNs }) => node === id && isCurrent(answeredNs)))
      ?.status ??
    {};
  return { role, term };
}

/**
 * Returns whether the diagram shows the node. A node that is not an initial voter appears only once it has
 * been started.
 */
function isPresent(node: NodeId, period: Period | undefined, { plan }: Facts): boolean {
  return plan.voters.includes(node) || period?.up.has(node) === true || period?.down.has(node) === true;
}

function stateOf(node: NodeId, period: Period | undefined): NodeLifecycle {
  if (period?.paused.has(node) === true) return 'paused';
  if (period?.down.has(node) === true) return 'down';
  return period?.up.has(node) === false ? 'starting' : 'up';
}

/** Returns the directed links that are cut at any time of the span. */
export function cutsDuring(span: Span, { periods }: Facts): Moment['cuts'] {
  return periods.filter(({ fromNs, toNs }) => fromNs <= span.toNs && toNs >= span.fromNs).flatMap(cutsIn);
}

/** Returns the directed links that are cut in this period. */
function cutsIn(period: Period | undefined): { readonly from: NodeId; readonly to: NodeId }[] {
  const active = [...(period?.faults.values() ?? [])].filter(({ stage }) => stage === 'in-force');
  return [...new Map(cutsBy(active).map((flow) => [`${flow.from} ${flow.to}`, flow])).values()];
}
