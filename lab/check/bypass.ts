/**
 * Detects nodes that talk to each other directly instead of through the lab's proxies. This happens, for
 * example, if a node dials the address that a peer advertises. The proxies inject the network faults, so
 * those faults then have no effect. Such a run has not tested partitions, and must not blame the nodes for
 * ignoring one. A bypass is proved when a node has information that the proxies cannot have delivered.
 */
import type { NodeId } from '../formats/history/history.ts';
import { valueToWrite, type Operation } from '../formats/history/operations.ts';
import type { Evidence } from './evidence.ts';
import { peerBytesSent } from './properties/budget.ts';
import { lastLineOf, nodeOf, requestTargets } from './describe-operation.ts';
import { lacksTerms, type Facts } from './facts/facts.ts';
import type { Poll } from './facts/polls.ts';
import { mayDeliver, reachableFrom, connectivityOf, type Connectivity } from './facts/connectivity.ts';
import { listed, seconds } from './format.ts';

export const bypassed = {
  reason: 'the nodes bypass the links of the lab, so network faults had no effect',
  remedy:
    'Make the nodes dial only the addresses that the lab gives them (RAFT_PEERS, or the peers of an adapter), not addresses that they advertise or discover, and let them share no files.',
};

export function findBypass(facts: Facts): Evidence | undefined {
  const flows = valueFlows(facts.operations);
  // If the simulator changes the membership, it may add nodes that the history does not show. Those nodes
  // could relay messages around a partition, so partitions prove nothing in such a run.
  const reaches = facts.plan.othersChangeVoters === true ? [] : connectivityOf(facts, []);
  const partitions = reaches.filter(({ cuts }) => cuts.size > 0);
  const proof =
    withoutBytes(facts, flows) ??
    withoutRpcs(facts) ??
    valueAcrossCut(partitions, flows) ??
    commitAcrossCut(partitions, facts);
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
  if (sent === undefined || ![...sent.bytes.values()].includes(0)) return undefined;
  const isSilent = (node: NodeId): boolean => sent.bytes.get(node) === 0;
  // Consider only traffic that the proxies' byte counters have certainly counted. The counters were last read
  // at an unknown time, but after both the previous `usage` event and the start of the stop phase.
  const countedAfter =
    facts.history.findLast(
      ({ f, value, index }) => index < sent.index && (f === 'usage' || (f === 'phase' && value === 'stop')),
    )?.index ?? 0;
  const flow = flows.find(({ sources, read }) => sources.every(isSilent) && lastLineOf(read) < countedAfter);
  if (flow !== undefined) return flowEvidence(flow, `no byte from ${listed(flow.sources)} passed a link`);
  const follower = followersOf(facts).find(({ leader, index }) => isSilent(leader) && index < countedAfter);
  return (
    follower && {
      summary: `${describeFollower(follower)}, although no byte from ${follower.leader} passed a link`,
      events: [follower.index, sent.index],
    }
  );
}

/** Finds a follower of a leader from which the capture has no RPC to that follower, in the whole run. */
function withoutRpcs(facts: Facts): Evidence | undefined {
  const { messages = [], proxy, unread = [] } = facts;
  // Only the capture of a real proxy is known to be complete, and only if it has no gap.
  if (proxy === undefined || unread.length > 0 || messages.some((line) => 'unheard' in line))
    return undefined;
  const links = new Set(messages.flatMap((line) => ('call' in line ? `${line.from} ${line.to}` : [])));
  const follower = followersOf(facts).find(({ leader, node }) => !links.has(`${leader} ${node}`));
  if (follower === undefined || links.size === 0) return undefined;
  return {
    summary: `${describeFollower(follower)}, although no RPC from ${follower.leader} to ${follower.node} passed a link`,
    events: [follower.index],
  };
}

type FollowerPoll = Poll & { readonly leader: NodeId };

/** Returns the statuses that name another node as the leader of a term in which that node did lead. */
function followersOf({ polls }: Facts): FollowerPoll[] {
  const leaderships = new Set(
    polls
      .filter(({ status }) => status.role === 'leader')
      .map(({ node, status }) => `${node} ${status.term}`),
  );
  return polls.flatMap((poll) => {
    const { leader, term } = poll.status;
    return leader !== null && leader !== poll.node && leaderships.has(`${leader} ${term}`)
      ? { ...poll, leader }
      : [];
  });
}

function describeFollower({ node, answeredNs, leader, status }: FollowerPoll): string {
  return `at ${seconds(answeredNs)} ${node} reported ${leader} as the leader of term ${status.term}`;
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
      // alone would not do, because a new leader's can be behind a follower's. But it can be the higher
      // one, if the leader writes its disk while it replicates (thesis §10.2.1).
      const sentMax = Math.max(first.status.lastLogIndex ?? Infinity, first.status.commitIndex ?? 0);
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

/**
 * Returns the nodes outside `side` that a leader on that side may have reached by a bypass which
 * `commitAcrossCut` cannot detect. They report no log indexes, and remained followers in the leader's term
 * until the end of the interval. Without terms, only transparent links rule out a bypass. They count no UDP traffic,
 * so a node that seems silent proves nothing.
 */
export function unrefutedBypass(
  facts: Facts,
  { nodes, fromNs, toNs, down, paused, silent }: Connectivity,
  side: ReadonlySet<NodeId>,
): NodeId[] {
  const { pollsByNode, hasTransparentLinks = false } = facts;
  if (lacksTerms(facts)) {
    const running = nodes.filter((node) => !down.has(node) && !paused.has(node));
    const isRefuted = hasTransparentLinks && !running.some((node) => silent.has(node));
    return isRefuted ? [] : running.filter((node) => !side.has(node));
  }
  const pollsOf = (node: NodeId) =>
    pollsByNode.get(node)?.filter(({ answeredNs }) => answeredNs < toNs) ?? [];
  const leaderTerms = [...side].flatMap((node) => {
    const polls = pollsOf(node);
    const first = Math.max(
      0,
      polls.findLastIndex(({ answeredNs }) => answeredNs <= fromNs),
    );
    return polls.slice(first).flatMap(({ status }) => (status.role === 'leader' ? status.term : []));
  });
  return nodes.filter((node) => {
    const status = pollsOf(node).at(-1)?.status;
    if (status === undefined || side.has(node) || down.has(node) || paused.has(node)) return false;
    const hasIndexes = status.commitIndex !== undefined && status.lastLogIndex !== undefined;
    return !hasIndexes && status.role === 'follower' && leaderTerms.includes(status.term);
  });
}
