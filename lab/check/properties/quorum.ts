/**
 * A write is acknowledged once a majority holds it (Raft §5.3): so it must have been able to reach a
 * majority, and their answers the node that acknowledges it. The same holds for a change of the
 * configuration; a change of several voters takes a majority of both configurations (Raft §6). The lab holds
 * every link, and knows when neither was possible. Operations count from their first attempt on, since that
 * one may have been committed. Reads are left out: a leader with a lease answers them without asking any
 * other node, and the contract sets no length to a lease.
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
import { describeOperation, nodeOf, requestTargets } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import { mayDeliver, reached, reachesOf, type Reach } from '../facts/reach.ts';
import { operationTimes } from '../operation-times.ts';
import { allOf, notApplicable, property, violation, type Check, type Evidence } from '../property.ts';
import { voterSetUnknown, withoutChange } from './skips.ts';
import { listed, seconds } from '../words.ts';

export const quorum = property('quorum', 'safety', (facts) => {
  if (facts.plan.othersChangeVoters === true) return notApplicable(voterSetUnknown);
  const times = reachesOf(facts, ['possible']);
  const alone: { operation: Operation; reach: Reach; nodes: ReadonlySet<NodeId> }[] = [];
  let askedWithoutMajority = 0;
  let at = 0;
  for (const operation of facts.operations) {
    const { f, invoke, completion } = operation;
    if (f === 'read') continue;
    while (invoke.index >= (times[at]?.endIndex ?? Infinity)) at += 1;
    const reach = times[at];
    if (reach === undefined) break;
    const nodes = minorityInformedOf(operation, reach);
    if (nodes === undefined) continue;
    askedWithoutMajority += 1;
    // An operation that goes on beyond this time may have been committed then.
    if (hasWritten(completion) && (completion?.index ?? Infinity) < reach.endIndex)
      alone.push({ operation, reach, nodes });
  }
  // One proof that the node answers before it commits explains all the others.
  const rule = alone.some(({ operation }) => isAnsweredUncommitted(facts, operation))
    ? 'answered-when-committed'
    : 'committed-on-quorum';
  const findings = alone.map(({ operation, reach, nodes }) =>
    violation({ ...evidenceOf(operation, reach, nodes), rule }),
  );
  const noneAsked = {
    reason: 'no write was asked of a node that could not reach a majority',
    remedy: 'Add partition faults to the plan, or run longer.',
  };
  const writes = { findings, ...conclude({ writes: askedWithoutMajority }, noneAsked) };
  return {
    ...allOf({ changes: changesGrantedAlone(facts), writes }, noneAsked),
    skipKind: 'not-applicable',
    holds: `Writes that were asked of nodes without a majority in reach: ${askedWithoutMajority}. None was acknowledged while that was so.`,
  };
});

/** Nodes that could have received the request and acknowledged it to the answering node. */
function informed(reach: Reach, asked: readonly NodeId[], answered: NodeId): ReadonlySet<NodeId> {
  const hearers = reached(reach, asked, (from, to) => mayDeliver(reach, from, to));
  return hearers.intersection(reached(reach, [answered], (from, to) => mayDeliver(reach, to, from)));
}

/** Whether the node's commit index did not rise between the write and its acknowledgement. */
function isAnsweredUncommitted({ pollsByNode }: Facts, operation: Operation): boolean {
  const polls = pollsByNode.get(nodeOf(operation)) ?? [];
  const before = polls.findLast(({ answeredNs }) => answeredNs <= operation.startNs);
  const after = polls.find(({ askedNs }) => askedNs >= operation.endNs);
  if (before?.life === undefined || before.life !== after?.life) return false;
  return (after.status.commitIndex ?? Infinity) <= (before.status.commitIndex ?? -1);
}

/** Whether an operation was certainly answered by a node that could not reach a majority meanwhile. */
export function isServedAlone(facts: Facts, operation: Operation): boolean {
  const { invoke, completion } = operation;
  const reach = reachesOf(facts, ['possible']).find(({ endIndex }) => endIndex > invoke.index);
  if (reach === undefined || (completion?.index ?? Infinity) >= reach.endIndex) return false;
  return minorityInformedOf(operation, reach) !== undefined;
}

/** The nodes that can have heard of it; undefined if they are a majority of any configuration that may be in force. */
function minorityInformedOf(operation: Operation, reach: Reach): ReadonlySet<NodeId> | undefined {
  const targets = requestTargets(operation).map(({ node }) => node);
  const nodes = informed(reach, targets, nodeOf(operation));
  return reach.possible.some((one) => isQuorum([one], (node) => nodes.has(node))) ? undefined : nodes;
}

/**
 * Changes that were granted although too few nodes can have heard of them. A single voter more or less may be
 * decided by the configuration before it or after it; of several, each half has to agree.
 */
function changesGrantedAlone(facts: Facts): Check {
  const times = reachesOf(facts, []);
  let changes = 0;
  const findings = facts.tries.flatMap(({ invoke, completion }) => {
    const { from, to } = invoke.value;
    // A leader may grant the present configuration at once.
    if (isSameMembership(from, to)) return [];
    const before = facts.periods.find(({ endIndex }) => endIndex >= invoke.index);
    const [certain, ...others] = before?.possible ?? [];
    // A request of unknown outcome may have brought the change about earlier.
    if (certain === undefined || others.length > 0 || !isSameMembership(certain, from)) return [];
    const reach = times.find(({ endIndex }) => endIndex > invoke.index);
    if (reach === undefined) return [];
    const nodes = informed(reach, [invoke.node], (completion ?? invoke).node);
    const agrees = (configuration: Membership): boolean =>
      isQuorum([configuration], (node) => nodes.has(node));
    const halves = [from, to].filter(agrees).length;
    if (halves >= (votersChanged(from, to) > 1 ? 2 : 1)) return [];
    changes += 1;
    if (completion?.type !== 'ok' || completion.index >= reach.endIndex) return [];
    const rule = halves > 0 ? 'quorums-intersect' : 'committed-on-quorum';
    return [violation({ ...evidenceOfChange(invoke, completion, reach, nodes), rule })];
  });
  const noneAsked = withoutChange(
    facts,
    'no change was requested from a node that could not reach a majority',
  );
  return { findings, ...conclude({ changes }, noneAsked) };
}

function evidenceOfChange(
  invoke: ChangeEvent,
  completion: ChangeEvent,
  reach: Reach,
  nodes: ReadonlySet<NodeId>,
): Evidence {
  const { from, to } = invoke.value;
  return {
    summary:
      `Expected the change from voters ${listed(from.voters)} to ${listed(to.voters)} to be granted only once a majority of each agreed, but ` +
      `${invoke.node} granted it, between ${seconds(invoke.time)} and ${seconds(completion.time)}, when only ${listed([...nodes].toSorted())} can have heard of it.`,
    events: [invoke.index, completion.index],
    details: obstacles(reach, possibleVoters([from, to])),
  };
}

function evidenceOf(operation: Operation, reach: Reach, nodes: ReadonlySet<NodeId>): Evidence {
  const { invoke, completion, startNs, endNs } = operation;
  const voters = possibleVoters(reach.possible);
  const timeText = operationTimes([operation]);
  return {
    summary:
      `Expected a write to be acknowledged only once a majority of ${listed(voters)} holds it, but ${nodeOf(operation)} acknowledged one, between ` +
      `${timeText(startNs)} and ${timeText(endNs)}, that only ${listed([...nodes].toSorted())} can have heard of.`,
    events: [invoke.index, completion?.index ?? invoke.index],
    details: [...obstacles(reach, voters), pastTheLinks, describeOperation(operation, timeText)],
  };
}

const pastTheLinks =
  'Nodes talk to each other through the addresses in RAFT_PEERS and nothing else; what they share otherwise, such as a file, is no consensus.';

/** The reasons why these nodes cannot have heard of anything, in words. */
function obstacles({ down, paused, silent, cuts }: Reach, voters: readonly NodeId[]): string[] {
  const linesOf = (which: ReadonlySet<NodeId>, what: string): string[] => {
    const nodes = voters.filter((node) => which.has(node));
    return nodes.length === 0 ? [] : [`${listed(nodes)} ${what}`];
  };
  return [
    ...linesOf(silent, 'had sent no byte to any other node since the run began'),
    ...linesOf(down, 'did not run'),
    ...linesOf(paused, 'stood still'),
    ...[...cuts].map(([from, to]) => `nothing came through from ${from} to ${listed(to)}`),
  ];
}
