/**
 * Checks the captured messages between the nodes. Unlike traces, this evidence does not rely on what the
 * nodes report about themselves. Only messages that no correct node could send are violations, such as two
 * votes in one term, a leader that was not elected, or a commit without a quorum.
 */
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { conclude, type Skip } from '../../support/check-outcome.ts';
import { messagesFile, type MessageLine } from '../../formats/history/messages.ts';
import { hasWritten, valueToWrite } from '../../formats/history/operations.ts';
import { nodeOf } from '../describe-operation.ts';
import { configurationsBetween, factsOf, type Facts } from '../facts/facts.ts';
import { successivePolls, type Poll } from '../facts/polls.ts';
import { violation, type PropertyFinding } from '../finding.ts';
import { checkCapture, type NodeEvent } from '../invariants/messages/check-capture.ts';
import {
  checkResponses,
  estimatedClockErrorNs,
  type OperatorResponse,
  type WriteResponse,
} from '../invariants/messages/check-responses.ts';
import type { MessageIndex } from '../invariants/messages/message-index.ts';
import type { VoterConfig } from '../invariants/quorums.ts';
import type { VoterSets } from '../invariants/messages/timeline.ts';
import { isSameMembership } from '../../formats/history/configurations.ts';
import type { Evidence } from '../evidence.ts';
import { allOf, notApplicable, property } from '../property.ts';
import type { Violation } from '../invariants/violation.ts';
import { isPlain } from '../invariants/traces/applied-writes.ts';
import { unknownProtocol, withoutFeature } from './skips.ts';
import { formatDetails, withDetails } from '../violation-formats.ts';
import { seconds } from '../format.ts';
import type { CitedMessages, RaftMessage } from '../invariants/messages/citations.ts';

export const messages = property('messages', 'safety', (whole) => {
  const facts = checkedPart(whole);
  const { messages: captured = [], features, plan, played: fakePeers = [] } = facts;
  if (!features.has('rpc'))
    return notApplicable(
      facts.guarantees.usesLabProtocols ? { ...withoutFeature('rpc'), remedy: useRpc } : unknownProtocol,
    );
  if (facts.captureSkipped !== undefined) return { skipped: facts.captureSkipped };
  // Events and responses are only compared with messages, so a run without messages does not need them.
  const hasMessages = captured.length > 0;
  const events = hasMessages ? nodeEventsOf(facts) : [];
  const { index, violations: ofRules } = checkCapture(
    captured,
    initialConfigOf(facts),
    events,
    facts.guarantees,
  );
  const { violating, compared } = compareResponses(facts, index, hasMessages ? responsesOf(facts) : []);
  const cite = citationsIn(whole.messages ?? []);
  const inRules = ofRules
    .filter(({ node }) => !fakePeers.includes(node))
    .map(({ obligedBy, shownBy, statusIndex, ...found }) => {
      const status =
        statusIndex === undefined ? { events: [] } : { events: [statusIndex], fields: checkedFields };
      return findingOf(found, { ...status, messages: cite([...obligedBy, shownBy]) });
    });
  const inResponses = violating.map(({ violation: found, response, obligedBy }) =>
    findingOf(found, { events: [response.event], messages: cite(obligedBy) }),
  );
  const calls = captured.filter((line) => 'call' in line).length;
  const uncaptured = {
    reason: 'no messages between the nodes were captured',
    remedy: 'Pass --env RAFT_RPC=on to turn on message capture (docs/reference/rpc.md).',
  };
  const unmatched = {
    reason: 'no captured log entry contains the value of a completed write',
    remedy: 'Put the written value into the command as plain text (docs/reference/rpc.md).',
  };
  const checks = allOf(
    {
      rules: {
        findings: inRules,
        ...conclude({ calls }, uncaptured),
      },
      responses: { findings: inResponses, ...conclude({ responses: compared }, unmatched) },
    },
    uncaptured,
  );
  const gap = captureGap(facts);
  if (gap !== undefined) return { findings: checks.findings, skipped: gap };
  return { ...checks, skipCause: plan.nodes.length === 1 ? 'not-applicable' : 'no-evidence' };
});

export function initialConfigOf({ plan }: Facts): VoterConfig {
  return { voters: plan.voters.toSorted(), outgoing: [] };
}

/** Returns what the history says about the nodes, sorted by time. */
export function nodeEventsOf(facts: Facts): readonly NodeEvent[] {
  return [exemptions, restartsOf, requestedChanges, reportedConfigurations, statusesOf]
    .flatMap((of) => of(facts))
    .toSorted((a, b) => a.timeNs - b.timeNs);
}

/** A response with its event in the history. That of a client's operation is the invocation. */
type Recorded<Response = WriteResponse | OperatorResponse> = Response & { readonly event: number };

export function responsesOf(facts: Facts): readonly Recorded[] {
  const { played: fakePeers = [] } = facts;
  return [...writeResponses(facts), ...operatorResponses(facts)].filter(
    ({ node }) => !fakePeers.includes(node),
  );
}

export function compareResponses(
  facts: Facts,
  index: MessageIndex,
  responses: readonly Recorded[],
): ReturnType<typeof checkResponses<Recorded>> {
  const outdated = outdatedVoters(facts);
  return checkResponses(
    index,
    responses,
    (fromNs, toNs) => [...configurationsBetween(facts, fromNs, toNs), ...outdated],
    // If the history records which proxy was used, then messages and history events were timed by the same
    // clock. No allowance for clock error is needed in that case.
    { errorNs: facts.proxy === undefined ? undefined : 0, guarantees: facts.guarantees },
  );
}

/**
 * If the messages have stopped the run, only those that did so count. The checks give up some evidence when a value
 * or a configuration appears later, so the last moments of the run could hide the violation again.
 */
function checkedPart(facts: Facts): Facts {
  const { stoppedAt, history, messages: lines = [] } = facts;
  // Later messages cannot be checked without the restarts in the rest of the history.
  if (facts.rest !== undefined)
    return { ...facts, messages: lines.filter(({ time }) => time <= facts.endNs) };
  if (stoppedAt?.property !== 'messages' || lines.length === 0) return facts;
  const isBefore = ({ time }: { readonly time: number }): boolean => time < stoppedAt.until;
  return {
    ...factsOf({ ...facts, history: history.filter(isBefore), messages: lines.filter(isBefore) }),
    stoppedAt,
  };
}

/** If a configuration takes effect when it is committed, a new leader can still be in the previous one. */
function outdatedVoters({ history }: Facts): VoterSets {
  const byIndex = new Map<number, readonly string[]>();
  for (const { f, value } of history) {
    if (f !== 'change-membership') continue;
    byIndex.set(value.onTopOf, value.from.voters);
    if (value.answer !== undefined) byIndex.set(value.answer.index, value.answer.voters);
  }
  const known = [...byIndex].toSorted(([a], [b]) => a - b);
  return known.slice(1).map(([untilIndex], at) => ({ voters: known[at]?.[1] ?? [], untilIndex }));
}

const useRpc =
  'Use the RPCs of docs/reference/rpc.md between the nodes, or an adapter that names their peer protocol.';

/** The fields of a status that are compared with the messages, besides the term. */
const checkedFields = ['lastLogIndex', 'commitIndex', 'appliedIndex'] as const;

/** Returns a function that gives the lines of cited messages. It indexes them only if there is a violation. */
function citationsIn(lines: readonly MessageLine[]): (cited: CitedMessages) => number[] {
  let lineOf: Map<RaftMessage | undefined, number> | undefined;
  const entryOf = (line: MessageLine, at: number): [RaftMessage, number][] =>
    'call' in line ? [[line.call, at]] : 'answer' in line ? [[line.answer, at]] : [];
  return (cited) => {
    const known = (lineOf ??= new Map(lines.flatMap(entryOf)));
    return [...new Set(cited)].flatMap((message) => known.get(message) ?? []).toSorted((a, b) => a - b);
  };
}

function findingOf(
  found: Violation,
  proof: Pick<Evidence, 'events' | 'fields' | 'messages'>,
): PropertyFinding {
  const { rule, atNs = 0, message, impact } = found;
  return violation({
    summary: `At ${seconds(atNs)}, ${message}.`,
    ...proof,
    rule,
    ...(impact && { impact }),
    ...withDetails(formatDetails(found)),
  });
}

/**
 * Returns a reason to skip the property if the message capture has a gap. Most rules cannot be checked after
 * a gap, so finding no violation must not count as a pass.
 */
function captureGap({ messages: lines = [] }: Facts): Skip | undefined {
  const gap = lines.find((line) => 'unheard' in line);
  if (gap === undefined) return undefined;
  const at = lines.indexOf(gap);
  const callsIn = (some: typeof lines): number => some.filter((line) => 'call' in line).length;
  return {
    reason:
      `the capture is incomplete from ${seconds(gap.time)} on (nodes/${messagesFile}, line ${at + 1}: ${gap.unheard}); ` +
      `${callsIn(lines.slice(0, at))} RPCs before that were checked in full, and ${callsIn(lines.slice(at))} after it only for direct contradictions`,
    remedy:
      'Send only Raft RPCs to the peer port. If the message capture reached its size limit, shorten the run (docs/reference/rpc.md).',
  };
}

/**
 * Returns the responses to client writes. A write is included only if its value can be identified in the
 * captured log entries.
 */
function writeResponses({ operations }: Facts): readonly Recorded<WriteResponse>[] {
  const comparedNs = new Map<string, number>();
  for (const { invoke, startNs } of operations)
    if (invoke.type === 'invoke' && invoke.f === 'cas' && invoke.value.from !== null)
      comparedNs.set(invoke.value.from, Math.min(startNs, comparedNs.get(invoke.value.from) ?? Infinity));
  return operations.flatMap((operation): Recorded<WriteResponse>[] => {
    const { outcome, startNs, endNs, invoke, completion } = operation;
    const value = valueToWrite(operation);
    if (!isPlain(value) || (outcome === 'ok' ? !hasWritten(completion) : comparedNs.has(value))) return [];
    const response = { node: nodeOf(operation), value, outcome, sentNs: startNs, timeNs: endNs };
    return [{ ...response, event: invoke.index, comparedNs: comparedNs.get(value) ?? Infinity }];
  });
}

/** Returns the responses that promise a completed membership change or leadership transfer. */
function operatorResponses({ history, stoppedAt }: Facts): readonly Recorded<OperatorResponse>[] {
  const sentNs = new Map<number, number>();
  return history.flatMap((event): Recorded<OperatorResponse>[] => {
    if (event.f !== 'change-membership' && event.f !== 'transfer-leadership') return [];
    const { f, node, time: timeNs, type, value } = event;
    if (type === 'invoke') sentNs.set(value.request, timeNs);
    if (type !== 'ok') return [];
    // The successor may have been about to start its election.
    if (f === 'transfer-leadership' && stoppedAt !== undefined) return [];
    // A request for the present configuration needs no entry, and other voters may have committed that one.
    if (f === 'change-membership' && isSameMembership(value.from, value.to)) return [];
    const response = { node, sentNs: sentNs.get(value.request) ?? timeNs, timeNs, event: event.index };
    return [
      f === 'change-membership'
        ? { ...response, voters: value.to.voters }
        : { ...response, successor: value.to },
    ];
  });
}

function requestedChanges({ tries }: Facts): readonly NodeEvent[] {
  return tries.map(({ invoke: { node, time, value } }) => ({
    kind: 'change-requested',
    node,
    timeNs: time - estimatedClockErrorNs,
    from: value.from.voters,
    to: value.to.voters,
  }));
}

/** Returns the times at which nodes went down, came up or had their disks wiped. */
function restartsOf({ lives, history }: Facts): readonly NodeEvent[] {
  return [
    ...[...lives].flatMap(([node, spans]) =>
      spans.flatMap(({ fromNs, toNs }): NodeEvent[] => [
        { kind: 'up', node, timeNs: fromNs },
        { kind: 'down', node, timeNs: toNs },
      ]),
    ),
    ...history
      .filter((event) => event.f === 'emptied')
      .map(({ node, time }): NodeEvent => ({ kind: 'wiped', node, timeNs: time })),
  ];
}

/** Finds the reasons, other than the captured messages, for which a correct node's log can change. */
function exemptions({ plan, history, polls, messages: lines = [], stoppedAt }: Facts): readonly NodeEvent[] {
  // Before the messages stop a run, allow for the reasons that the rest of it could have shown.
  const isPrefix = stoppedAt?.property === 'messages';
  const hasFailingDisk =
    (isPrefix && plannedFaults(plan).some(({ kind }) => kind === 'failing-disk')) ||
    history.some((event) => event.process === 'nemesis' && event.value.fault.kind === 'failing-disk');
  const hasUnseenSnapshots =
    (isPrefix || polls.some(({ status }) => (status.snapshotsInstalled ?? status.snapshotIndex ?? 0) > 0)) &&
    !lines.some((line) => 'call' in line && line.call.type === 'InstallSnapshot');
  const forAll = (kind: 'failing-disk' | 'unseen-snapshots'): NodeEvent[] =>
    plan.nodes.map((node) => ({ kind, node, timeNs: 0 }));
  return [
    ...(hasFailingDisk ? forAll('failing-disk') : []),
    ...(hasUnseenSnapshots ? forAll('unseen-snapshots') : []),
  ];
}

/** A store's status may count otherwise than the messages: etcd reports the term of its last applied entry. */
function statusesOf({ polls, lives, guarantees, played: fakePeers = [] }: Facts): readonly NodeEvent[] {
  if (!guarantees.reportsExactStatus || fakePeers.length > 0) return [];
  const isWithinUptime = ({ node, life, answeredNs }: Poll): boolean =>
    lives.get(node)?.some((span) => span.life === life && answeredNs + estimatedClockErrorNs < span.toNs) ===
    true;
  return polls
    .filter((poll) => poll.status.commitIndex !== undefined && isWithinUptime(poll))
    .flatMap(({ index, node, status, askedNs, answeredNs }): NodeEvent[] => [
      { kind: 'status-requested', node, status, index, timeNs: askedNs },
      { kind: 'status-received', node, status, index, timeNs: answeredNs + estimatedClockErrorNs },
    ]);
}

/**
 * Returns the log indexes of the committed configurations that the nodes reported. A node need not read the
 * fields of its status atomically, so a single status may be inconsistent. Therefore the lower `configIndex`
 * of two consecutive statuses is used.
 */
function reportedConfigurations({ pollsByNode }: Facts): readonly NodeEvent[] {
  return [...pollsByNode.values()].flatMap(successivePolls).flatMap(([{ node, status }, next]) => {
    const { configIndex = 0, commitIndex = 0 } = status;
    if (configIndex > commitIndex) return [];
    const configuration = Math.min(configIndex, next.status.configIndex ?? 0);
    return { kind: 'configuration', node, timeNs: next.answeredNs, configIndex: configuration } as const;
  });
}
