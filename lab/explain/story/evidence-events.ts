/** Turns the evidence of a failed property into the events that its story must have. */
import * as wording from './step-text.ts';
import { nodeOf } from '../../check/describe-operation.ts';
import type { Evidence } from '../../check/evidence.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { PropertyResult } from '../../check/property.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { type LocatedViolation, explainViolation } from './locate-violation.ts';
import type { StoryEvent } from './story-events.ts';
import { damageBefore } from '../../check/damage.ts';
import { propertyHeadline } from './harm.ts';
import { stallsIn } from '../../check/stalled-nodes.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { parseJson } from '../../support/parse-json.ts';

const stallsMax = 2;

export function evidenceEvents(
  failed: PropertyResult,
  evidence: Evidence,
  core: readonly Operation[],
  violation: LocatedViolation | undefined,
  facts: Facts,
): StoryEvent[] {
  const damage = damageBefore(evidence, facts).map(({ node, time }): StoryEvent => ({
    atNs: time,
    nodes: [node],
    describe: () => wording.nodeChange('damaged', node),
    isFault: true,
  }));
  return [...damage, ...requiredEvents(failed, evidence, core, violation, facts)];
}

/**
 * Returns the events that the explanation of a failure must include: the client responses that contradict
 * each other, and the rule violation. If the violation is itself one of those responses, it is listed only
 * once.
 */
function requiredEvents(
  { name, concern }: PropertyResult,
  { events, fields, messages = [] }: Evidence,
  core: readonly Operation[],
  violation: LocatedViolation | undefined,
  facts: Facts,
): readonly StoryEvent[] {
  const last = events.at(-1);
  const endNs = last === undefined ? facts.endNs : (facts.history[last]?.time ?? facts.endNs);
  const own = violationEvents(violation);
  const first = facts.history[events[0] ?? -1];
  if (concern === 'liveness')
    return [
      ...(first?.f === 'quiet'
        ? [{ atNs: first.time, describe: () => wording.quietPhase(first.value.nodes) }]
        : []),
      ...own,
      ...stallsIn(facts)
        .slice(0, stallsMax)
        .map(({ node, fromNs, waits }): StoryEvent => {
          const sentence = wording.stall(node);
          return {
            atNs: fromNs,
            nodes: [node],
            describe: () => sentence,
            printed: { node, lines: waits, isEvidence: true },
          };
        }),
      {
        atNs: endNs,
        describe: () => wording.givesUp,
        mark: 'symptom',
        isLast: true,
      },
    ];
  const operations = [...new Set([...core, violation?.operation ?? []].flat())];
  const final = operations.toSorted((a, b) => momentOf(a) - momentOf(b)).at(-1);
  const responses = operations.map((operation): StoryEvent => ({
    atNs: momentOf(operation),
    describe: () => wording.response(operation, core),
    operation,
    nodes: [nodeOf(operation)],
    span: { fromNs: operation.startNs, toNs: momentOf(operation) },
    ...(operation === violation?.operation
      ? { mark: 'violation' }
      : operation === final && { mark: 'symptom' }),
  }));
  const lines =
    core.length > 0 ? [] : events.flatMap((line) => eventsOf(facts.history[line], fields, violation));
  // The step of a violation tells the message in which it shows.
  const sent = messages
    .flatMap((line) => messageEvent(facts.messages ?? [], line))
    .filter(({ atNs }, at, all) => at < all.length - 1 || events.length > 0 || atNs !== own.at(-1)?.atNs);
  const all = [...sent, ...own, ...responses, ...lines];
  // If the evidence contains no client response or node status, use a single step that names the failed
  // property.
  return all.length > 0
    ? all
    : [{ atNs: endNs, describe: () => ({ sentence: propertyHeadline(name, undefined) }), mark: 'symptom' }];
}

/**
 * Returns the step that shows a rule violation. If the violation contradicts an earlier vote, a step for that
 * vote comes first. Returns no steps if the violation is a response to a client.
 */
function violationEvents(violation: LocatedViolation | undefined): readonly StoryEvent[] {
  if (violation?.atNs === undefined || violation.operation !== undefined) return [];
  const { details, node } = violation;
  const atNs = details?.operation === undefined ? violation.atNs : momentOf(details.operation);
  const sentence = explainViolation(violation);
  const { vote } = details ?? {};
  // The simulator ends a node at the moment at which it violates an invariant.
  const own: StoryEvent = {
    atNs,
    nodes: node === undefined ? [] : [node],
    describe: () => ({ sentence }),
    mark: 'violation',
    exited: node,
  };
  if (vote?.line.raft !== 'vote') return [own];
  const earlier = wording.vote(vote.node, vote.line.vote, vote.line.term);
  return [{ atNs: vote.atNs, nodes: [vote.node], describe: () => earlier }, own];
}

/**
 * Converts a node's status, digest, exit, failed start or rejection of a membership change to a step of the explanation.
 * Other history events produce no step. A change that was not rejected is among the faults.
 */
function eventsOf(
  event: HistoryEvent | undefined,
  fields: Evidence['fields'],
  violation: LocatedViolation | undefined,
): StoryEvent[] {
  if (event?.f === 'change-membership' && event.type === 'fail') {
    const { node, time: atNs, value } = event;
    return [{ atNs, nodes: [node], describe: () => wording.rejectedChange(node, value.to.voters) }];
  }
  if (event?.f !== 'status' && event?.f !== 'digest' && event?.f !== 'exit' && event?.f !== 'start-failed')
    return [];
  // The simulator terminates a node that violates an invariant. The violation already has a step, so omit the
  // exit.
  if (event.node === violation?.node && event.time === violation.atNs) return [];
  const { node, time: atNs } = event;
  const common = { atNs, nodes: [node], mark: 'symptom' } as const;
  if (event.f === 'status')
    return [{ ...common, describe: () => wording.status(node, event.value.status, fields), reporter: node }];
  if (event.f === 'digest')
    return [
      { ...common, describe: () => wording.digest(node, event.value.appliedIndex ?? 0), reporter: node },
    ];
  return [{ ...common, describe: () => wording.nodeChange(event.f, node), exited: node }];
}

function messageEvent(lines: readonly MessageLine[], at: number): StoryEvent[] {
  const line = lines[at];
  if (line === undefined) return [];
  if ('call' in line) {
    const { time: atNs, from, to, call } = line;
    return [{ atNs, nodes: [from], describe: () => wording.request(from, to, withParsedCommands(call)) }];
  }
  if (!('answer' in line)) return [];
  const request = lines.filter((each) => 'call' in each).find(({ id }) => id === line.re);
  if (request === undefined) return [];
  const { from, to, call } = request;
  return [
    { atNs: line.time, nodes: [to], describe: () => wording.peerResponse(to, from, call, line.answer) },
  ];
}

/** A capture has each command as JSON text, which may be truncated. */
function withParsedCommands(call: Call): Call {
  if (call.type !== 'AppendEntries') return call;
  const entries = call.entries.map(({ command, ...entry }) => {
    const parsed = typeof command === 'string' ? parseJson(command) : undefined;
    return { ...entry, command: parsed === undefined ? command : parsed };
  });
  return { ...call, entries };
}

/** Returns an operation's completion time, or its invocation time if it never completed. */
function momentOf({ startNs, endNs }: Operation): number {
  return endNs === Infinity ? startNs : endNs;
}
