/**
 * Checks that a write is acknowledged only if a majority can have stored it (Raft §5.3). The write must have
 * been able to reach a majority, and their responses must have been able to reach the acknowledging node. The
 * lab controls every link, so it knows when this was impossible. Membership changes are checked in the same
 * way, and a change of several voters needs a majority of both configurations (Raft §6).
 *
 * An operation counts from its first attempt, which may be the one that committed. Reads are not checked: a
 * leader with a lease serves them locally, and the contract does not limit the length of a lease.
 */
import { conclude } from '../../support/check-outcome.ts';
import {
  isQuorum,
  isSameMembership,
  possibleVoters,
  votersChanged,
} from '../../formats/history/configurations.ts';
import type { ChangeEvent, Membership, NodeId } from '../../formats/history/history.ts';
import { hasWritten, type Operation } from '../../formats/history/operations.ts';
import { unrefutedBypass } from '../bypass.ts';
import { describeOperation, nodeOf, requestTargets } from '../describe-operation.ts';
import { lacksTerms, type Facts } from '../facts/facts.ts';
import { mayDeliver, reachableFrom, connectivityOf, type Connectivity } from '../facts/connectivity.ts';
import { outdatedConfigurations } from '../facts/outdated-voters.ts';
import { operationTimes } from '../operation-times.ts';
import {
  allOf,
  inconclusive,
  notApplicable,
  property,
  violation,
  type Check,
  type Evidence,
  type PropertyFinding,
} from '../property.ts';
import { voterSetUnknown, withoutChange } from './skips.ts';
import { listed, seconds } from '../format.ts';

export const quorum = property('quorum', 'safety', (facts) => {
  if (facts.plan.othersChangeVoters === true) return notApplicable(voterSetUnknown);
  const times = connectivityOf(facts, ['possible']);
  const alone: { operation: Operation; connectivity: Connectivity; nodes: ReadonlySet<NodeId> }[] = [];
  let writesWithoutMajority = 0;
  let at = 0;
  for (const operation of facts.operations) {
    const { f, invoke, completion } = operation;
    if (f === 'read') continue;
    while (invoke.index >= (times[at]?.endIndex ?? Infinity)) at += 1;
    const connectivity = times[at];
    if (connectivity === undefined) break;
    const nodes = minorityInformedOf(facts, operation, connectivity);
    if (nodes === undefined) continue;
    writesWithoutMajority += 1;
    // An operation that outlasts this interval may have committed after connectivity changed.
    if (hasWritten(completion) && (completion?.index ?? Infinity) < connectivity.endIndex)
      alone.push({ operation, connectivity, nodes });
  }
  // Choose the Raft rule to report. If any of these writes was acknowledged before it was committed, assume
  // that all of them were.
  const isEarly = alone.some(({ operation }) => respondedBeforeCommit(facts, operation));
  const findings = alone.map(({ operation, connectivity, nodes }) => {
    const evidence = evidenceOf(facts, operation, connectivity, nodes);
    if (isEarly) return violation({ ...evidence, rule: 'answered-when-committed' });
    return unlessBypassed(facts, connectivity, nodes, { ...evidence, rule: 'committed-on-quorum' });
  });
  const noneSent = {
    reason: 'no write was sent to a node that could not reach a majority',
    remedy: 'Add partition faults to the plan, or run longer.',
  };
  const writes = { findings, ...conclude({ writes: writesWithoutMajority }, noneSent) };
  return {
    ...allOf({ changes: changesWithoutQuorum(facts), writes }, noneSent),
    skipKind: 'not-applicable',
    holds: `Writes sent to nodes that could not reach a majority: ${writesWithoutMajority}. None was acknowledged while the majority was unreachable.`,
  };
});

/**
 * Returns a violation, unless the nodes that are missing from the majority may have been reached outside the
 * lab's links.
 */
function unlessBypassed(
  facts: Facts,
  connectivity: Connectivity,
  nodes: ReadonlySet<NodeId>,
  evidence: Evidence,
): PropertyFinding {
  const followers = unrefutedBypass(facts, connectivity, nodes);
  const mayHaveStored = (node: NodeId): boolean => nodes.has(node) || followers.includes(node);
  if (followers.length === 0 || !connectivity.possible.some((one) => isQuorum([one], mayHaveStored)))
    return violation(evidence);
  const why = lacksTerms(facts)
    ? `However, the lab cannot rule out that ${listed(followers)} received it outside its links. To tell, use transparent links and TCP between the nodes, or report the role and the term in the status.`
    : `However, ${listed(followers)} kept following in the leader's term, so the nodes may bypass the links of the lab. To tell, report commitIndex and lastLogIndex in the status, or use longer partitions.`;
  return inconclusive('safety', `${evidence.summary} ${why}`, evidence.events);
}

/**
 * Returns the nodes that could have received a request and sent back an acknowledgement, directly or through
 * other nodes.
 * @param targets the nodes to which the request was sent
 * @param responder the node that the acknowledgements must reach
 */
function informed(
  connectivity: Connectivity,
  targets: readonly NodeId[],
  responder: NodeId,
): ReadonlySet<NodeId> {
  const receivers = reachableFrom(connectivity, targets, (from, to) => mayDeliver(connectivity, from, to));
  return receivers.intersection(
    reachableFrom(connectivity, [responder], (from, to) => mayDeliver(connectivity, to, from)),
  );
}

/**
 * Returns whether the node acknowledged a write before the write was committed. This is certain if the node's
 * commit index did not rise between a status before the write and a status after the response.
 */
function respondedBeforeCommit({ pollsByNode }: Facts, operation: Operation): boolean {
  const polls = pollsByNode.get(nodeOf(operation)) ?? [];
  const before = polls.findLast(({ answeredNs }) => answeredNs <= operation.startNs);
  const after = polls.find(({ askedNs }) => askedNs >= operation.endNs);
  if (before?.life === undefined || before.life !== after?.life) return false;
  return (after.status.commitIndex ?? Infinity) <= (before.status.commitIndex ?? -1);
}

/** Whether an operation was definitely served by a node that could not reach a majority at the time. */
export function isServedWithoutQuorum(facts: Facts, operation: Operation): boolean {
  const { invoke, completion } = operation;
  const connectivity = connectivityOf(facts, ['possible']).find(({ endIndex }) => endIndex > invoke.index);
  if (connectivity === undefined || (completion?.index ?? Infinity) >= connectivity.endIndex) return false;
  return minorityInformedOf(facts, operation, connectivity) !== undefined;
}

/**
 * Returns the nodes that could have acknowledged the operation, if they are only a minority. Returns
 * undefined if they are a majority in at least one configuration that may have been in effect.
 */
function minorityInformedOf(
  facts: Facts,
  operation: Operation,
  connectivity: Connectivity,
): ReadonlySet<NodeId> | undefined {
  const targets = requestTargets(operation).map(({ node }) => node);
  const nodes = informed(connectivity, targets, nodeOf(operation));
  const hasMajority = (one: Membership): boolean => isQuorum([one], (node) => nodes.has(node));
  if (connectivity.possible.some(hasMajority)) return undefined;
  return outdatedConfigurations(facts, connectivity, nodes, operation).some(hasMajority) ? undefined : nodes;
}

/**
 * Finds membership changes that succeeded although too few nodes could have received them. A change of one
 * voter needs a majority of the old or the new configuration. A change of several voters needs both.
 */
export function changesWithoutQuorum(facts: Facts): Check {
  const times = connectivityOf(facts, []);
  let changes = 0;
  const findings = facts.tries.flatMap(({ invoke, completion }) => {
    const { from, to } = invoke.value;
    // A request for the configuration that is already in effect changes nothing, so it needs no quorum.
    if (isSameMembership(from, to)) return [];
    const before = facts.periods.find(({ endIndex }) => endIndex >= invoke.index);
    const [certain, ...others] = before?.possible ?? [];
    // An earlier request with an unknown outcome may already have made the change.
    if (certain === undefined || others.length > 0 || !isSameMembership(certain, from)) return [];
    const connectivity = times.find(({ endIndex }) => endIndex > invoke.index);
    if (connectivity === undefined) return [];
    const nodes = informed(connectivity, [invoke.node], (completion ?? invoke).node);
    const agrees = (configuration: Membership): boolean =>
      isQuorum([configuration], (node) => nodes.has(node));
    const halves = [from, to].filter(agrees).length;
    if (halves >= (votersChanged(from, to) > 1 ? 2 : 1)) return [];
    changes += 1;
    if (completion?.type !== 'ok' || completion.index >= connectivity.endIndex) return [];
    const rule = halves > 0 ? 'quorums-intersect' : 'committed-on-quorum';
    const evidence = { ...evidenceOfChange(invoke, completion, connectivity, nodes), rule } as const;
    return [halves > 0 ? violation(evidence) : unlessBypassed(facts, connectivity, nodes, evidence)];
  });
  const noneSent = withoutChange(
    facts,
    'no change was requested from a node that could not reach a majority',
  );
  return { findings, ...conclude({ changes }, noneSent) };
}

function evidenceOfChange(
  invoke: ChangeEvent,
  completion: ChangeEvent,
  connectivity: Connectivity,
  nodes: ReadonlySet<NodeId>,
): Evidence {
  const { from, to } = invoke.value;
  return {
    summary:
      `Expected the change from voters ${listed(from.voters)} to ${listed(to.voters)} to succeed only after a majority of each configuration has stored it, but ` +
      `${invoke.node} accepted it between ${seconds(invoke.time)} and ${seconds(completion.time)}, when only ${listed([...nodes].toSorted())} could have acknowledged it.`,
    events: [invoke.index, completion.index],
    details: obstacles(connectivity, possibleVoters([from, to])),
  };
}

function evidenceOf(
  { guarantees }: Facts,
  operation: Operation,
  connectivity: Connectivity,
  nodes: ReadonlySet<NodeId>,
): Evidence {
  const { invoke, completion, startNs, endNs } = operation;
  const voters = possibleVoters(connectivity.possible);
  const timeText = operationTimes([operation]);
  return {
    summary:
      `Expected a write to be acknowledged only after a majority of ${listed(voters)} has stored it, but ${nodeOf(operation)} acknowledged a write between ` +
      `${timeText(startNs)} and ${timeText(endNs)}, when replication could be confirmed only by ${listed([...nodes].toSorted())}.`,
    events: [invoke.index, completion?.index ?? invoke.index],
    details: [
      ...obstacles(connectivity, voters),
      ...(guarantees.usesLabProtocols ? [sideChannelHint] : []),
      describeOperation(operation, timeText),
    ],
  };
}

const sideChannelHint =
  'Nodes must communicate only through the addresses in RAFT_PEERS. Sharing state in another way, such as a file, is not consensus.';

/** Describes the faults that prevented communication, one per line. */
function obstacles({ down, paused, silent, cuts }: Connectivity, voters: readonly NodeId[]): string[] {
  const linesOf = (which: ReadonlySet<NodeId>, what: string): string[] => {
    const nodes = voters.filter((node) => which.has(node));
    return nodes.length === 0 ? [] : [`${listed(nodes)} ${what}`];
  };
  return [
    ...linesOf(silent, 'had sent no bytes to any peer since the start of the run'),
    ...linesOf(down, 'had stopped or not yet started'),
    ...linesOf(paused, 'had been paused'),
    ...[...cuts].map(([from, to]) => `traffic from ${from} to ${listed(to)} was blocked`),
  ];
}
