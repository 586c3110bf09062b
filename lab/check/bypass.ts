/**
 * Detects nodes that talk to each other directly instead of through the lab's proxies. This happens, for
 * example, if a node dials the address that a peer advertises. The proxies inject the network faults, so
 * those faults then have no effect. Such a run has not tested partitions, and must not blame the nodes for
 * ignoring one. A bypass is proved when a node has information that the proxies cannot have delivered.
 */
import type { NodeId } from '../formats/history/history.ts';
import { valueToWrite, type Operation } from '../formats/history/operations.ts';
import { peerBytesSent } from './properties/budget.ts';
import { lastLineOf, nodeOf, requestTargets } from './describe-operation.ts';
import type { Facts } from './facts/facts.ts';
import type { Poll } from './facts/polls.ts';
import { mayDeliver, reachableFrom, connectivityOf, type Connectivity } from './facts/connectivity.ts';
import { skippedProperty, type Evidence, type PropertyResult, type UnjudgedProperty } from './property.ts';
import { listed, seconds } from './format.ts';

export const bypassed = {
  reason: 'the nodes bypass the links of the lab, so network faults had no effect',
  remedy:
    'Make the nodes dial only the addresses that the lab gives them (RAFT_PEERS, or the peers of an adapter), not addresses that they advertise or discover, and let them share no files.',
};

/** The properties that are only valid if all traffic between the nodes goes through the lab's proxies. */
const needingLinks = [
  'quorum',
  'messages',
  'available',
  'membership',
  'every-voter-counts',
  'budget',
  'coverage',
];

type Result = PropertyResult | UnjudgedProperty;

/**
 * Adjusts the results of a run in which nodes bypassed the lab's proxies. The property `lab` fails, and the
 * properties that rely on the proxies are skipped.
 */
export function withBypass(bypass: Evidence, results: readonly Result[]): readonly Result[] {
  return results.map((result): Result => {
    const { name } = result;
    if (needingLinks.includes(name)) return skippedProperty(name, bypassed, 'not-checked');
    if (name !== 'lab') return result;
    const others = 'verdict' in result && result.verdict === 'fail' ? result.evidence : [];
    return { name, verdict: 'fail', concern: 'lab', evidence: [bypass, ...others] };
  });
}

export function findBypass(facts: Facts): Evidence | undefined {
  const flows = valueFlows(facts.operations);
  // If the simulator changes the membership, it may add nodes that the history does not show. Those nodes
  // could relay messages around a partition, so partitions prove nothing in such a run.
  const reaches = facts.plan.othersChangeVoters === true ? [] : connectivityOf(facts, []);
  const partitions = reaches.filter(({ cuts }) => cuts.size > 0);
  const proof =
    withoutBytes(facts, flows) ?? valueAcrossCut(partitions, flows) ?? commitAcrossCut(partitions, facts);
  return (
    proof && {
      ...proof,
      summary: `The nodes bypass the links of the lab: ${proof.summary}. ${bypassed.remedy}`,
    }
  );
}

/** A read of a value that can only have come from one particular write. */
interface ValueFlow {
  readonly write: Operation;
  /** Every node that the write was sent to. */
  readonly sources: readonly NodeId[];
  readonly read: Operation;
}

/**
 * Returns the reads that prove communication between nodes: one node returned a value, but clients had sent
 * that value only to other nodes.
 */
function valueFlows(operations: readonly Operation[]): ValueFlow[] {
  const writes = Map.groupBy(operations, valueToWrite);
  // A compare-and-set request contains its expected value. The node that receives the request therefore
  // learns that value without replication.
  const comparisons = Map.groupBy(operations, ({ invoke }) =>
    invoke.type === 'invoke' && invoke.f === 'cas' ? invoke.value.from : undefined,
  );
  return operations.flatMap((read) => {
    const { completion } = read;
    if (completion?.type !== 'ok' || completion.f !== 'read' || completion.value === null) return [];
    const [write, other] = writes.get(completion.value) ?? [];
    if (write?.completion === undefined || other !== undefined || write.startNs > read.endNs) return [];
    if ((comparisons.get(completion.value)?.[0]?.startNs ?? Infinity) < read.endNs) return [];
    const sources = [...new Set([...requestTargets(write).map(({ node }) => node), nodeOf(write)])];
    return sources.includes(completion.node) ? [] : [{ write, sources, read }];
  });
}

function flowEvidence({ write, sources, read }: ValueFlow, although: string): Evidence {
  return {
    summary: `at ${seconds(read.endNs)} ${nodeOf(read)} returned a value that was written only to ${listed(sources)}, although ${although}`,
    events: [write.invoke.index, lastLineOf(read)],
  };
}

/**
 * Finds a node that received information from a peer, although the proxies counted no bytes from that peer.
 */
function withoutBytes(facts: Facts, flows: readonly ValueFlow[]): Evidence | undefined {
  const sent = peerBytesSent(facts);
  if (sent === undefined) return undefined;
  const isSilent = (node: NodeId): boolean => sent.bytes.get(node) === 0;
  // Consider only traffic that the proxies' byte counters have certainly counted. The counters were last read
  // at an unknown time, but after both the previous `usage` event and the start of the stop phase.
  const countedAfter =
    facts.history.findLast(
      ({ f, value, index }) => index < sent.index && (f === 'usage' || (f === 'phase' && value === 'stop')),
    )?.index ?? 0;
  const flow = flows.find(({ sources, read }) => sources.every(isSilent) && lastLineOf(read) < countedAfter);
  if (flow !== undefined) return flowEvidence(flow, `no byte from ${listed(flow.sources)} passed a link`);
  const leaderships = new Set(
    facts.polls
      .filter(({ status }) => status.role === 'leader')
      .map(({ node, status }) => `${node} ${status.term}`),
  );
  const follower = facts.polls.find(
    ({ node, index, status: { leader, term } }) =>
      leader !== null &&
      leader !== node &&
      isSilent(leader) &&
      leaderships.has(`${leader} ${term}`) &&
      index < countedAfter,
  );
  if (follower === undefined) return undefined;
  const { node, answeredNs, index, status } = follower;
  return {
    summary: `at ${seconds(answeredNs)} ${node} reported ${status.leader} as the leader of term ${status.term}, although no byte from ${status.leader} passed a link`,
    events: [index, sent.index],
  };
}

function isReachable(partition: Connectivity, from: readonly NodeId[], to: NodeId): boolean {
  return reachableFrom(partition, from, (one, other) => mayDeliver(partition, one, other)).has(to);
}

/**
 * Finds a value that was written on one side of a partition, and read on the other before the partition was
 * healed.
 */
function valueAcrossCut(
  partitions: readonly Connectivity[],
  flows: readonly ValueFlow[],
): Evidence | undefined {
  const byStart = flows.toSorted((a, b) => a.write.startNs - b.write.startNs);
  let at = 0;
  for (const flow of byStart) {
    const { write, sources, read } = flow;
    while ((partitions[at]?.toNs ?? Infinity) <= write.startNs) at += 1;
    const partition = partitions[at];
    if (partition === undefined) break;
    const isWithin = partition.fromNs < write.startNs && read.endNs < partition.toNs;
    if (isWithin && !isReachable(partition, sources, nodeOf(read)))
      return flowEvidence(
        flow,
        `they had been partitioned since ${seconds(partition.fromNs)}, before that write`,
      );
  }
  return undefined;
}

/**
 * Finds a follower whose commit index kept up with the leader's, although a partition separated the two
 * nodes. Unlike `valueAcrossCut`, this detects a bypass even if followers serve no reads.
 */
function commitAcrossCut(partitions: readonly Connectivity[], { polls }: Facts): Evidence | undefined {
  let at = 0;
  for (const partition of partitions) {
    const during: Poll[] = [];
    for (let poll = polls[at]; poll !== undefined && poll.answeredNs < partition.toNs; poll = polls[++at])
      if (poll.askedNs > partition.fromNs) during.push(poll);
    const byNode = Map.groupBy(during, ({ node }) => node);
    for (const { node, index, answeredNs, status } of during) {
      const { leader, term, commitIndex = 0 } = status;
      const leading = byNode.get(leader ?? node) ?? [];
      const [first, last] = [leading[0], leading.at(-1)];
      if (first?.status.role !== 'leader' || first.status.term !== term || last?.status.term !== term)
        continue;
      // Find the highest index that the follower can have received before the partition. It is at most the
      // leader's last log index, in the leader's first status during the partition. The leader's commit index
      // would not do, because a new leader's commit index can be behind a follower's.
      const sentMax = first.status.lastLogIndex ?? Infinity;
      const isNew = commitIndex > sentMax && commitIndex <= (last.status.commitIndex ?? 0);
      if (!isNew || isReachable(partition, [first.node], node)) continue;
      return {
        summary: `at ${seconds(answeredNs)} ${node} reported commit index ${commitIndex} from its leader ${first.node}, whose log ended at index ${sentMax} when they were partitioned at ${seconds(partition.fromNs)}`,
        events: [first.index, index].toSorted((a, b) => a - b),
      };
    }
  }
  return undefined;
}
