/** The messages before each step of a story, as far as the traces of the nodes show them. */
import type { Passage, Stretch } from '../diagram/moment.ts';
import { Standings } from '../diagram/standings.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { tracesIn } from '../../formats/history/message-traces.ts';
import type { TraceEvent, Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { watchedCluster } from './watched-cluster.ts';

/** More arrows than these are a blur. */
const passagesMax = 48;
const stretchNsMax = 5e8;
/** Room before the first arrow, and after the step. */
const marginNs = 2e6;

/** For each of the times, the stretch that ends there. Empty if the run has neither traces nor messages. */
export function stretchesBefore(timesNs: readonly number[], facts: Facts): Stretch[] {
  const traces = tracesIn(facts);
  if (traces.size === 0) return [];
  const passagesBetween = passagesIn(traces);
  const parts = timesNs.map((atNs) => {
    const earliestNs = Math.max(0, atNs - stretchNsMax);
    const passages = passagesBetween(earliestNs, atNs);
    const endsNs = passages.flatMap(({ sentNs, endNs = atNs }) => [sentNs, endNs]);
    const fromNs = Math.max(earliestNs, passages.length === 0 ? 0 : Math.min(...endsNs) - marginNs);
    return { passages, fromNs, toNs: atNs + marginNs, samplesNs: [fromNs, atNs, ...endsNs] };
  });
  // The lanes show each node as it was at the ends of the arrows.
  const clusterAt = watchedCluster(facts, traces, undefined, []);
  const lanes = new Standings();
  for (const ns of parts.flatMap(({ samplesNs }) => samplesNs).toSorted((a, b) => a - b))
    for (const node of clusterAt(ns).moment.nodes) lanes.take(node.id, node, ns);
  return parts.map(({ passages, fromNs, toNs }) => {
    const standings = lanes.between(fromNs, toNs);
    const nodes = facts.plan.nodes.filter((id) => standings.some(({ node }) => node === id));
    return { fromNs, toNs, nodes, standings, passages, marks: [] };
  });
}

/** Returns a function that finds the latest messages which followers printed between two times. */
export function passagesIn(traces: Traces): (fromNs: number, toNs: number) => Passage[] {
  const leaders = new Map<number, NodeId>();
  /** By node, kind of line and term, such as `n1 commit 3`. */
  const lineGroups = new Map<string, TraceEvent[]>();
  for (const [node, trace] of traces) {
    for (const { line } of trace) if (line.raft === 'leader') leaders.set(line.term, node);
    const groups = Map.groupBy(trace, ({ line }) => ('term' in line ? `${line.raft} ${line.term}` : ''));
    for (const [kind, lines] of groups) lineGroups.set(`${node} ${kind}`, lines);
  }
  const signs = [...traces]
    .flatMap(([node, trace]) => signsIn(node, trace, leaders))
    .toSorted((a, b) => a.timeNs - b.timeNs);
  return (fromNs, toNs) =>
    signs
      .filter(({ timeNs }) => timeNs >= fromNs && timeNs <= toNs)
      .slice(-passagesMax)
      .map((sign, id) => ({ id, fate: 'arrived', ...arrowOf(sign, lineGroups) }));
}

/** A line in which a follower shows its end of a message. */
interface Sign extends Omit<TraceEvent, 'at'> {
  readonly node: NodeId;
  /** The candidate of a vote, or else the leader. */
  readonly peer: NodeId;
  readonly term: number;
}

function signsIn(node: NodeId, trace: readonly TraceEvent[], leaders: ReadonlyMap<number, NodeId>): Sign[] {
  let term = 0;
  /** A node that starts prints the entries from its disk, up to here. */
  let lastOnDisk = 0;
  let lastAck = { term: 0, index: 0 };
  const signs: Sign[] = [];
  trace.forEach(({ line, timeNs }, at) => {
    if ('term' in line) term = line.raft === 'start' ? line.term : Math.max(term, line.term);
    if (line.raft === 'start') lastOnDisk = line.last;
    if (line.raft === 'truncate' || line.raft === 'install') lastOnDisk = 0;
    // Of entries that came together, the last one stands for all.
    const isLast = trace[at + 1]?.line.raft !== 'append' || trace[at + 1]?.timeNs !== timeNs;
    const isArrival = line.raft === 'append' && line.index > lastOnDisk && isLast;
    // The answer to a heartbeat repeats the last acknowledgement.
    const isNewAck = line.raft === 'ack' && (line.term !== lastAck.term || line.index !== lastAck.index);
    if (isNewAck) lastAck = line;
    const peer = line.raft === 'vote' ? line.vote : isArrival || isNewAck ? leaders.get(term) : undefined;
    if (typeof peer === 'string' && peer !== node) signs.push({ node, peer, term, line, timeNs });
  });
  return signs;
}

/**
 * Finds the other end of a message in the peer's trace: its election after a vote, its own entry before entries, and
 * its commit after an acknowledgement. An arrow without that end is upright. So is one that would go back in time,
 * since the lab reads some traces later than others.
 */
function arrowOf(
  { node, peer, term, line, timeNs }: Sign,
  lineGroups: ReadonlyMap<string, readonly TraceEvent[]>,
): Omit<Passage, 'id' | 'fate'> {
  const index = 'index' in line ? line.index : 0;
  const timeOf = (raft: TraceEvent['line']['raft']): number | undefined =>
    lineGroups
      .get(`${peer} ${raft} ${term}`)
      ?.find(({ line: one }) => !('index' in one) || one.index >= index)?.timeNs;
  if (line.raft === 'append') {
    // Entries of an earlier leader are sent from the election on.
    const sentNs = Math.min(timeNs, timeOf(line.term === term ? 'append' : 'leader') ?? timeNs);
    return { from: peer, to: node, topic: 'entries', says: `entries up to ${index}`, sentNs, endNs: timeNs };
  }
  const isVote = line.raft === 'vote';
  const says = isVote ? `its vote in term ${term}` : `has entries up to ${index}`;
  const endNs = Math.max(timeNs, timeOf(isVote ? 'leader' : 'commit') ?? timeNs);
  return { from: node, to: peer, topic: isVote ? 'election' : 'answer', says, sentNs: timeNs, endNs };
}
