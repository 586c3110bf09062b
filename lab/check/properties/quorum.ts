/**
 * Checks that a write is acknowledged only if a majority can have stored it (Raft §5.3). The write must have
 * been able to reach a majority, and their responses must have been able to reach the acknowledging node. The
 * lab controls every link, so it knows when this was impossible. Membership changes are checked in the same
 * way, and a change of several voters needs a majority of both configurations (Raft §6).
 *
 * A store may have flexible quorums, so its commit on exactly half of the voters is only advice.
 *
 * An operation counts from its first attempt, which may be the one that committed. Reads are not checked: a
 * leader with a lease serves them locally, and the contract does not limit the length of a lease.
 */
import { conclude } from '../../support/check-outcome.ts';
import {
  isCommitQuorum,
  isQuorum,
  isSameMembership,
  possibleVoters,
  votersChanged,
} from '../../formats/history/configurations.ts';
import type { ChangeEvent, Membership, NodeId } from '../../formats/history/history.ts';
import { hasWritten, type Operation } from '../../formats/history/operations.ts';
import { unrefutedBypass } from '../bypass.ts';
import { describeOperation, nodeOf, requestTargets } from '../describe-operation.ts';
import type { Evidence } from '../evidence.ts';
import type { ChangeAttempt } from '../facts/changes.ts';
import { lacksTerms, type Facts } from '../facts/facts.ts';
import { mayDeliver, reachableFrom, connectivityOf, type Connectivity } from '../facts/connectivity.ts';
import { outdatedConfigurations } from '../facts/outdated-voters.ts';
import { inconclusive, violation, type PropertyFinding } from '../finding.ts';
import { operationTimes } from '../operation-times.ts';
import { allOf, notApplicable, property, type Check } from '../property.ts';
import { voterSetUnknown, withoutChange } from './skips.ts';
import { listed, seconds } from '../format.ts';

export const quorum = property('quorum', 'safety', (facts) => {
  if (facts.plan.othersChangeVoters === true) return notApplicable(voterSetUnknown);
  const sent = writesWithoutMajority(facts);
  const alone = sent.filter(({ hasSucceeded, mayCommit }) => hasSucceeded && !mayCommit);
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
  const onHalf = [...sent, ...changesWithoutMajority(facts)].filter(isCommitOnHalf).length;
  const writes = { findings, ...conclude({ writes: sent.length }, noneSent) };
  const checks = allOf({ changes: changesWithoutQuorum(facts), writes }, noneSent);
  const outcome =
    onHalf === 0
      ? 'None was acknowledged while the majority was unreachable.'
      : 'None was acknowledged while fewer than half of the voters were reachable.';
  return {
    ...checks,
    ...('examined' in checks &&
      onHalf > 0 &&
      conclude({ ...checks.examined, 'commits on half': onHalf }, noneSent)),
    skipCause: 'not-applicable',
    holds: `Writes sent to nodes that could not reach a majority: ${sent.length}. ${outcome}`,
  };
});

/** A write or a membership change that could not reach a majority. */
interface MinorityRequest {
  readonly connectivity: Connectivity;
  /** The nodes that could have acknowledged it. */
  readonly nodes: ReadonlySet<NodeId>;
  /** Whether they are exactly half of the voters of a store, which may then commit it. */
  readonly mayCommit: boolean;
  /** Whether it succeeded within `connectivity`. Later, it may have committed on other nodes. */
  readonly hasSucceeded: boolean;
}

function isCommitOnHalf({ hasSucceeded, mayCommit }: MinorityRequest): boolean {
  return hasSucceeded && mayCommit;
}

/** Returns advice if a store has acknowledged a request that only half of its voters can have stored. */
export function adviceOnHalves(facts: Facts): string | undefined {
  if (facts.guarantees.commitsOnMajority || facts.plan.othersChangeVoters === true) return undefined;
  const write = writesWithoutMajority(facts).find(isCommitOnHalf);
  const change = changesWithoutMajority(facts).find(isCommitOnHalf);
  const [request, completion] = write ? [write, write.operation.completion] : [change, change?.completion];
  if (request === undefined || completion === undefined) return undefined;
  return (
    `Commit on half of the voters: at ${seconds(completion.time)} ${completion.node} acknowledged ${write ? 'a write' : 'a membership change'} that could reach only ${listed([...request.nodes].toSorted())}. ` +
    'Flexible quorums allow that, if every later election needs one of these nodes, also during a membership change. If the store should wait for a majority, it is a bug.'
  );
}

function writesWithoutMajority(facts: Facts): (MinorityRequest & { readonly operation: Operation })[] {
  const times = connectivityOf(facts, ['possible']);
  let at = 0;
  return facts.operations.flatMap((operation) => {
    const { f, invoke, completion } = operation;
    if (f === 'read') return [];
    while (invoke.index >= (times[at]?.endIndex ?? Infinity)) at += 1;
    const connectivity = times[at];
    const minority = connectivity && minorityInformedOf(facts, operation, connectivity);
    if (connectivity === undefined || minority === undefined) return [];
    const hasSucceeded = hasWritten(completion) && (completion?.index ?? Infinity) < connectivity.endIndex;
    return { ...minority, operation, connectivity, hasSucceeded };
  });
}

function canCommit({ guarantees }: Facts, { voters }: Membership, has: (node: NodeId) => boolean): boolean {
  return isCommitQuorum(voters.filter(has).length, voters.length, guarantees);
}

/**
 * Returns a violation, unless the nodes that are missing from the quorum may have been reached outside the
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
  if (followers.length === 0 || !connectivity.possible.some((one) => canCommit(facts, one, mayHaveStored)))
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

/** Whether an operation was definitely served by a node that could not reach a commit quorum at the time. */
export function isServedWithoutQuorum(facts: Facts, operation: Operation): boolean {
  const { invoke, completion } = operation;
  const connectivity = connectivityOf(facts, ['possible']).find(({ endIndex }) => endIndex > invoke.index);
  if (connectivity === undefined || (completion?.index ?? Infinity) >= connectivity.endIndex) return false;
  return minorityInformedOf(facts, operation, connectivity)?.mayCommit === false;
}

/**
 * Returns the nodes that could have acknowledged the operation, if they are only a minority. Returns
 * undefined if they are a majority in at least one configuration that may have been in effect.
 */
function minorityInformedOf(
  facts: Facts,
  operation: Operation,
  connectivity: Connectivity,
): Pick<MinorityRequest, 'nodes' | 'mayCommit'> | undefined {
  const targets = requestTargets(operation).map(({ node }) => node);
  const nodes = informed(connectivity, targets, nodeOf(operation));
  const has = (node: NodeId): boolean => nodes.has(node);
  const hasMajority = (one: Membership): boolean => isQuorum([one], has);
  if (connectivity.possible.some(hasMajority)) return undefined;
  const outdated = outdatedConfigurations(facts, connectivity, nodes, operation);
  if (outdated.some(hasMajority)) return undefined;
  return {
    nodes,
    mayCommit: [...connectivity.possible, ...outdated].some((one) => canCommit(facts, one, has)),
  };
}

interface MinorityChange extends MinorityRequest, Pick<ChangeAttempt, 'invoke' | 'completion'> {
  /** Whether the nodes may commit in the old or the new configuration. */
  readonly hasOneQuorum: boolean;
}

/** A change of one voter needs a majority of the old or the new configuration. A change of several voters needs both. */
function changesWithoutMajority(facts: Facts): MinorityChange[] {
  const times = connectivityOf(facts, []);
  return facts.tries.flatMap(({ invoke, completion }) => {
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
    const has = (node: NodeId): boolean => nodes.has(node);
    const needed = votersChanged(from, to) > 1 ? 2 : 1;
    if ([from, to].filter((one) => isQuorum([one], has)).length >= needed) return [];
    const quorums = [from, to].filter((one) => canCommit(facts, one, has)).length;
    const hasSucceeded = completion?.type === 'ok' && completion.index < connectivity.endIndex;
    return {
      invoke,
      completion,
      connectivity,
      nodes,
      hasSucceeded,
      mayCommit: quorums >= needed,
      hasOneQuorum: quorums > 0,
    };
  });
}

/** Finds membership changes that succeeded although too few nodes could have received them. */
function changesWithoutQuorum(facts: Facts): Check {
  const changes = changesWithoutMajority(facts);
  const findings = changes.flatMap((change) => {
    const { invoke, completion, connectivity, nodes, hasOneQuorum } = change;
    if (completion === undefined || !change.hasSucceeded || change.mayCommit) return [];
    const rule = hasOneQuorum ? 'quorums-intersect' : 'committed-on-quorum';
    const evidence = { ...evidenceOfChange(facts, invoke, completion, connectivity, nodes), rule } as const;
    return [hasOneQuorum ? violation(evidence) : unlessBypassed(facts, connectivity, nodes, evidence)];
  });
  const noneSent = withoutChange(
    facts,
    'no change was requested from a node that could not reach a majority',
  );
  return { findings, ...conclude({ changes: changes.length }, noneSent) };
}

function quorumText({ guarantees }: Facts): string {
  return guarantees.commitsOnMajority ? 'a majority' : 'at least half';
}

function evidenceOfChange(
  facts: Facts,
  invoke: ChangeEvent,
  completion: ChangeEvent,
  connectivity: Connectivity,
  nodes: ReadonlySet<NodeId>,
): Evidence {
  const { from, to } = invoke.value;
  return {
    summary:
      `Expected the change from voters ${listed(from.voters)} to ${listed(to.voters)} to succeed only after ${quorumText(facts)} of each configuration has stored it, but ` +
      `${invoke.node} accepted it between ${seconds(invoke.time)} and ${seconds(completion.time)}, when only ${listed([...nodes].toSorted())} could have acknowledged it.`,
    events: [invoke.index, completion.index],
    details: obstacles(connectivity, possibleVoters([from, to])),
  };
}

function evidenceOf(
  facts: Facts,
  operation: Operation,
  connectivity: Connectivity,
  nodes: ReadonlySet<NodeId>,
): Evidence {
  const { invoke, completion, startNs, endNs } = operation;
  const voters = possibleVoters(connectivity.possible);
  const timeText = operationTimes([operation]);
  return {
    summary:
      `Expected a write to be acknowledged only after ${quorumText(facts)} of ${describeVoters(connectivity.possible)} has stored it, but ${nodeOf(operation)} acknowledged a write between ` +
      `${timeText(startNs)} and ${timeText(endNs)}, when replication could be confirmed only by ${listed([...nodes].toSorted())}.`,
    events: [invoke.index, completion?.index ?? invoke.index],
    details: [
      ...obstacles(connectivity, voters),
      ...(facts.guarantees.usesLabProtocols ? [sideChannelHint] : []),
      describeOperation(operation, timeText),
    ],
  };
}

/** Names the confirmed voters, and separately those of each change that may have taken effect. */
function describeVoters(possible: readonly Membership[]): string {
  const [confirmed, ...pending] = new Set(possible.map(({ voters }) => listed(voters)));
  return pending.length === 0
    ? `${confirmed}`
    : `${confirmed} (or, after a pending change, of ${pending.join(', or of ')})`;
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
