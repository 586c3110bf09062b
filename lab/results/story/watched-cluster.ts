/** The cluster from one moment to the next, by the traces or messages of the nodes and by their statuses. */
import type { Moment, NodeMoment, NodeRole, NodeState } from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { cutsBy, type Period } from '../../check/facts/periods.ts';
import type { Poll } from '../../check/facts/polls.ts';
import { WatchedNode } from './watched-node.ts';

/** A part of the logs, the same for all nodes. */
export interface LogPart {
  readonly from: number;
  readonly count: number;
}

const entriesShown = 10;
/** This number of entries is shown after the latest entry of the evidence. */
const entriesAfter = 2;

/**
 * Returns the cluster at a time. Moments are asked for in the order of time.
 * @param marked the log entries of the evidence
 */
export function watchedCluster(
  facts: Facts,
  traces: Traces,
  key: string | undefined,
  marked: readonly number[],
): (atNs: number) => { readonly moment: Moment; readonly part: LogPart } {
  const { plan, pollsByNode, lives } = facts;
  const first = { voters: plan.voters, outgoing: [] };
  const all = plan.nodes.map((node) => new WatchedNode(node, first, traces.get(node) ?? [], key));

  const nodeAt = (
    watched: WatchedNode,
    { from, count }: LogPart,
    period: Period | undefined,
    atNs: number,
  ): NodeMoment => {
    const { traced, value } = watched;
    const { node: id } = traced;
    const life = lives.get(id)?.findLast(({ fromNs }) => fromNs <= atNs);
    const latest = pollsByNode.get(id)?.findLast(({ answeredNs }) => answeredNs <= atNs);
    const poll = latest !== undefined && latest.answeredNs >= (life?.fromNs ?? 0) ? latest : undefined;
    const { status } = poll ?? {};
    const commitIndex = Math.max(traced.commit, status?.commitIndex ?? 0);
    // Committed entries are in the log, also if no line has shown them yet.
    const lastIndex = Math.max(traced.log.lastIndex || (status?.lastLogIndex ?? 0), commitIndex);
    return {
      id,
      state: stateOf(id, period),
      ...standing(watched, poll, latest),
      votedFor: traced.vote,
      leader: status?.leader ?? null,
      snapshotIndex: traced.log.base.index,
      entries: watched.entries(from, count),
      lastIndex,
      flushedIndex: lastIndex,
      commitIndex,
      registers: new Map(key === undefined || value === undefined ? [] : [[key, value ?? '∅']]),
      voters: plan.voters,
      outgoing: [],
    };
  };

  return (atNs) => {
    const period = facts.periods.findLast(({ fromNs }) => fromNs <= atNs);
    const present = all.filter(({ traced }) => isPresent(traced.node, period, facts));
    for (const watched of present) watched.readUpTo(atNs);
    const part = partOf(present, marked);
    const nodes = present.map((watched) => nodeAt(watched, part, period, atNs));
    return { moment: { atNs, nodes, passages: [], cuts: cutsIn(period) }, part };
  };
}

/** Shows the latest entry of the evidence that a node has, or else the end of the longest log. */
function partOf(nodes: readonly WatchedNode[], marked: readonly number[]): LogPart {
  const longest = Math.max(0, ...nodes.map(({ traced }) => traced.log.lastIndex));
  const latest = Math.max(0, ...marked.filter((index) => index <= longest));
  const to = latest === 0 ? longest : latest + entriesAfter;
  return { from: Math.max(1, to - entriesShown + 1), count: entriesShown };
}

/** A spare is drawn from its first start on. */
function isPresent(node: NodeId, period: Period | undefined, { plan }: Facts): boolean {
  return plan.voters.includes(node) || period?.up.has(node) === true || period?.down.has(node) === true;
}

function stateOf(node: NodeId, period: Period | undefined): NodeState {
  if (period?.paused.has(node) === true) return 'paused';
  if (period?.down.has(node) === true) return 'down';
  return period?.up.has(node) === false ? 'starting' : 'up';
}

/** The role and term by the trace or by the status, whichever is later. */
function standing(
  { traced, changedNs, isFollowing }: WatchedNode,
  poll: Poll | undefined,
  /** Also from before a restart: until the node says something, it keeps its term in the picture. */
  latest: Poll | undefined,
): { readonly role: NodeRole; readonly term: number } {
  const { term, vote, node } = traced;
  const tracedRole: NodeRole = traced.isLeader
    ? 'leader'
    : vote === node && !isFollowing
      ? 'candidate'
      : 'follower';
  if (poll === undefined)
    return { role: tracedRole, term: changedNs > 0 ? term : (latest?.status.term ?? 0) };
  const { status, askedNs } = poll;
  const isNews = status.term > term || (status.term === term && (term === 0 || askedNs > changedNs));
  return isNews ? { role: status.role, term: status.term } : { role: tracedRole, term };
}

/** The directions in which no message arrives. */
export function cutsIn(period: Period | undefined): { readonly from: NodeId; readonly to: NodeId }[] {
  const inForce = [...(period?.faults.values() ?? [])].filter(({ stage }) => stage === 'in-force');
  return [...new Map(cutsBy(inForce).map((flow) => [`${flow.from} ${flow.to}`, flow])).values()];
}
