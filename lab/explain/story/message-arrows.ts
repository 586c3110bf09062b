/**
 * Computes the message arrows for the explanation of a failure. The messages before each step are
 * reconstructed from the nodes' traces.
 */
import type { Transmission, TimeWindow } from '../diagram/moment.ts';
import { RoleSpans } from '../diagram/role-spans.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { tracesIn } from '../../check/invariants/messages/message-traces.ts';
import type { TraceEvent, Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { watchedCluster } from './watched-cluster.ts';

/** The maximum number of messages in one diagram. More arrows would be unreadable. */
const arrowsMax = 48;
const windowNsMax = 5e8;
/** The extra time that a diagram shows before its first message and after the event that it explains. */
const marginNs = 2e6;

/**
 * Returns, for each of `timesNs`, the data for a space-time diagram of the messages just before that time.
 * Returns an empty list if the run has neither node traces nor captured messages.
 */
export function windowsBefore(timesNs: readonly number[], facts: Facts): TimeWindow[] {
  const traces = tracesIn(facts);
  if (traces.size === 0) return [];
  const transmissionsBetween = transmissionsIn(traces);
  const parts = timesNs.map((atNs) => {
    const earliestNs = Math.max(0, atNs - windowNsMax);
    const transmissions = transmissionsBetween(earliestNs, atNs);
    const endsNs = transmissions.flatMap(({ sentNs, endNs = atNs }) => [sentNs, endNs]);
    const fromNs = Math.max(earliestNs, transmissions.length === 0 ? 0 : Math.min(...endsNs) - marginNs);
    return { transmissions, fromNs, toNs: atNs + marginNs, samplesNs: [fromNs, atNs, ...endsNs] };
  });
  // The nodes' roles are sampled at both ends of every arrow.
  const clusterAt = watchedCluster(facts, traces);
  const lanes = new RoleSpans();
  for (const ns of parts.flatMap(({ samplesNs }) => samplesNs).toSorted((a, b) => a - b))
    for (const node of clusterAt(ns).nodes) lanes.take(node.id, node, ns);
  return parts.map(({ transmissions, fromNs, toNs }) => {
    const roleSpans = lanes.between(fromNs, toNs);
    const nodes = facts.plan.nodes.filter((id) => roleSpans.some(({ node }) => node === id));
    return { fromNs, toNs, nodes, roleSpans, transmissions, marks: [] };
  });
}

/**
 * Returns a function that lists the last `arrowsMax` messages between two times. The messages are inferred
 * from the followers' traces.
 */
export function transmissionsIn(traces: Traces): (fromNs: number, toNs: number) => Transmission[] {
  const leaders = new Map<number, NodeId>();
  /** Trace events by node, event type and term, with keys such as `n1 commit 3`. */
  const lineGroups = new Map<string, TraceEvent[]>();
  for (const [node, trace] of traces) {
    for (const { line } of trace) if (line.raft === 'leader') leaders.set(line.term, node);
    const groups = Map.groupBy(trace, ({ line }) => ('term' in line ? `${line.raft} ${line.term}` : ''));
    for (const [kind, lines] of groups) lineGroups.set(`${node} ${kind}`, lines);
  }
  const followerEvents = [...traces]
    .flatMap(([node, trace]) => followerEventsIn(node, trace, leaders))
    .toSorted((a, b) => a.timeNs - b.timeNs);
  return (fromNs, toNs) =>
    followerEvents
      .filter(({ timeNs }) => timeNs >= fromNs && timeNs <= toNs)
      .slice(-arrowsMax)
      .map((event, id) => ({ id, delivery: 'arrived', ...arrowOf(event, lineGroups) }));
}

/** A trace event that shows that a follower sent or received a message. */
interface FollowerEvent extends Omit<TraceEvent, 'at'> {
  readonly node: NodeId;
  /** The other end of the message: the candidate if the message is a vote, and otherwise the leader. */
  readonly peer: NodeId;
  readonly term: number;
}

function followerEventsIn(
  node: NodeId,
  trace: readonly TraceEvent[],
  leaders: ReadonlyMap<number, NodeId>,
): FollowerEvent[] {
  let term = 0;
  /**
   * The last log index that the node recovered from disk. At startup, the node traces these entries as
   * appends, but they did not arrive in a message.
   */
  let lastOnDisk = 0;
  let lastAck = { term: 0, index: 0 };
  const followerEvents: FollowerEvent[] = [];
  trace.forEach(({ line, timeNs }, at) => {
    if ('term' in line) term = line.raft === 'start' ? line.term : Math.max(term, line.term);
    if (line.raft === 'start') lastOnDisk = line.last;
    if (line.raft === 'truncate' || line.raft === 'install') lastOnDisk = 0;
    // Entries that arrive in one batch produce one arrow, for the last entry.
    const isLast = trace[at + 1]?.line.raft !== 'append' || trace[at + 1]?.timeNs !== timeNs;
    const isArrival = line.raft === 'append' && line.index > lastOnDisk && isLast;
    // A heartbeat response repeats the previous acknowledgement and produces no arrow.
    const isNewAck = line.raft === 'ack' && (line.term !== lastAck.term || line.index !== lastAck.index);
    if (isNewAck) lastAck = line;
    const peer = line.raft === 'vote' ? line.vote : isArrival || isNewAck ? leaders.get(term) : undefined;
    if (typeof peer === 'string' && peer !== node) followerEvents.push({ node, peer, term, line, timeNs });
  });
  return followerEvents;
}

/**
 * Converts a follower's trace event to a message arrow. The other end of the arrow is an event in the peer's
 * trace:
 * - a vote ends at the peer's election;
 * - entries start at the peer's append;
 * - an acknowledgement ends at the peer's commit.
 *
 * The arrow is vertical if the peer's event is missing, or if the arrow would point backwards in time. The
 * latter can happen because the lab reads some traces later than others.
 */
function arrowOf(
  { node, peer, term, line, timeNs }: FollowerEvent,
  lineGroups: ReadonlyMap<string, readonly TraceEvent[]>,
): Pick<Transmission, 'from' | 'to' | 'topic' | 'says' | 'sentNs' | 'endNs'> {
  const index = 'index' in line ? line.index : 0;
  const timeOf = (raft: TraceEvent['line']['raft']): number | undefined =>
    lineGroups
      .get(`${peer} ${raft} ${term}`)
      ?.find(({ line: peerLine }) => !('index' in peerLine) || peerLine.index >= index)?.timeNs;
  if (line.raft === 'append') {
    // A leader cannot have sent an entry of an earlier term before being elected. So for such an entry, the
    // arrow starts at the leader's election.
    const sentNs = Math.min(timeNs, timeOf(line.term === term ? 'append' : 'leader') ?? timeNs);
    return { from: peer, to: node, topic: 'entries', says: `entries up to ${index}`, sentNs, endNs: timeNs };
  }
  const isVote = line.raft === 'vote';
  const says = isVote ? `vote in term ${term}` : `acknowledges entries up to ${index}`;
  const endNs = Math.max(timeNs, timeOf(isVote ? 'leader' : 'commit') ?? timeNs);
  return { from: node, to: peer, topic: isVote ? 'election' : 'answer', says, sentNs: timeNs, endNs };
}
