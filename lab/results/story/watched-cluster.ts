/**
 * Reconstructs the cluster state over time from the nodes' traces or captured messages, and from their
 * statuses.
 */
import type { Moment, NodeMoment, NodeRole, NodeState } from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Traces } from '../../formats/history/trace.ts';
import { lacksTerms, type Facts } from '../../check/facts/facts.ts';
import { cutsBy, type Period } from '../../check/facts/periods.ts';
import type { Poll } from '../../check/facts/polls.ts';
import { WatchedNode } from './watched-node.ts';

/** The range of log indexes that is shown for all nodes. */
export interface LogPart {
  readonly from: number;
  readonly count: number;
}

const entriesShown = 10;
/** How many entries to show after the last entry that appears in the evidence. */
const entriesAfter = 2;

/**
 * Returns a function that computes the cluster state at a given time. The times passed to that function must
 * not decrease, because it reads the traces only forwards.
 * @param marked the log indexes that appear in the evidence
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

  const reportedRole = (id: NodeId, fromNs: number, toNs: number): NodeRole =>
    facts.partialPolls.findLast(
      ({ node, answeredNs }) => node === id && answeredNs >= fromNs && answeredNs <= toNs,
    )?.status.role ?? 'unknown';

  const nodeAt = (
    watched: WatchedNode,
    { from, count }: LogPart,
    period: Period | undefined,
    atNs: number,
  ): NodeMoment => {
    const { traced, value } = watched;
    const { node: id } = traced;
    const incarnation = lives.get(id)?.findLast(({ fromNs }) => fromNs <= atNs);
    const latest = pollsByNode.get(id)?.findLast(({ answeredNs }) => answeredNs <= atNs);
    const poll = latest !== undefined && latest.answeredNs >= (incarnation?.fromNs ?? 0) ? latest : undefined;
    const { status } = poll ?? {};
    const commitIndex = Math.max(traced.commit, status?.commitIndex ?? 0);
    // A status can report a commit index that the trace has not reached yet. The log must extend at least
    // that far.
    const lastIndex = Math.max(traced.log.lastIndex || (status?.lastLogIndex ?? 0), commitIndex);
    return {
      id,
      state: stateOf(id, period),
      ...roleAndTerm(watched, poll, latest),
      ...(!traces.has(id) && lacksTerms(facts) && { role: reportedRole(id, incarnation?.fromNs ?? 0, atNs) }),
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
    return { moment: { atNs, nodes, transmissions: [], cuts: cutsIn(period) }, part };
  };
}

/**
 * Selects the range of log indexes to display. The range ends just after the highest index in `marked`,
 * ignoring indexes that no log has reached yet. If none is left, the range ends where the longest log ends.
 */
function partOf(nodes: readonly WatchedNode[], marked: readonly number[]): LogPart {
  const longest = Math.max(0, ...nodes.map(({ traced }) => traced.log.lastIndex));
  const latest = Math.max(0, ...marked.filter((index) => index <= longest));
  const to = latest === 0 ? longest : latest + entriesAfter;
  return { from: Math.max(1, to - entriesShown + 1), count: entriesShown };
}

/**
 * Returns whether the diagram shows the node. A node that is not an initial voter appears only once it has
 * been started.
 */
function isPresent(node: NodeId, period: Period | undefined, { plan }: Facts): boolean {
  return plan.voters.includes(node) || period?.up.has(node) === true || period?.down.has(node) === true;
}

function stateOf(node: NodeId, period: Period | undefined): NodeState {
  if (period?.paused.has(node) === true) return 'paused';
  if (period?.down.has(node) === true) return 'down';
  return period?.up.has(node) === false ? 'starting' : 'up';
}

/** Returns the role and term from the trace or from the status, whichever is more recent. */
function roleAndTerm(
  { traced, changedNs, isFollowing }: WatchedNode,
  poll: Poll | undefined,
  /**
   * The node's latest status, even if it predates a restart. Its term is shown until the node reports a new
   * term.
   */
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

/** Returns the directed links that are cut in this period. */
export function cutsIn(period: Period | undefined): { readonly from: NodeId; readonly to: NodeId }[] {
  const active = [...(period?.faults.values() ?? [])].filter(({ stage }) => stage === 'in-force');
  return [...new Map(cutsBy(active).map((flow) => [`${flow.from} ${flow.to}`, flow])).values()];
}
