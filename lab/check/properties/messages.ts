/**
 * The messages between the nodes are evidence that does not rest on the nodes' own lines. Only messages that
 * no right node sends count here: two votes in a term, a leader that nobody elected, a commit without a
 * majority.
 */
import { conclude, type Skip } from '../../support/check-outcome.ts';
import { messagesFile } from '../../formats/history/messages.ts';
import { hasWritten, valueToWrite } from '../../formats/history/operations.ts';
import { nodeOf } from '../describe-operation.ts';
import { configurationsBetween, type Facts } from '../facts/facts.ts';
import { successivePolls } from '../facts/polls.ts';
import { checkCapture, type NodeEvent } from '../invariants/messages/check-capture.ts';
import {
  checkResponses,
  type OperatorResponse,
  type WriteResponse,
} from '../invariants/messages/check-responses.ts';
import { MessageIndex } from '../invariants/messages/message-index.ts';
import { allOf, notApplicable, property, violation, type Finding } from '../property.ts';
import type { Violation } from '../invariants/violation.ts';
import { isPlain } from '../invariants/traces/applied-writes.ts';
import { withoutFeature } from './skips.ts';
import { formatDetails } from '../violation-formats.ts';
import { seconds } from '../words.ts';

export const messages = property('messages', 'safety', (facts) => {
  const { messages: passed = [], features, plan, played = [] } = facts;
  if (!features.has('rpc')) return notApplicable({ ...withoutFeature('rpc'), remedy: useRpc });
  if (facts.captureSkipped !== undefined) return { skipped: facts.captureSkipped };
  const first = { voters: plan.voters.toSorted(), outgoing: [] };
  const events = [...endsOf(facts), ...configurationsTold(facts)].toSorted((a, b) => a.timeNs - b.timeNs);
  const promises = [...toldClients(facts), ...toldOperator(facts)].filter(
    ({ node }) => !played.includes(node),
  );
  // Runs that name their proxy gave it the exact origin of the history's clock.
  const clockErrorNs = facts.proxy === undefined ? undefined : 0;
  const index = MessageIndex.of(passed);
  const { violations, compared } = checkResponses(
    index,
    promises,
    (fromNs, toNs) => configurationsBetween(facts, fromNs, toNs),
    clockErrorNs,
  );
  const findingsOf = (all: readonly Violation[]): Finding[] =>
    all.filter(({ node }) => !played.includes(node)).map(findingOf);
  const calls = passed.filter((line) => 'call' in line).length;
  const uncaptured = { reason: 'the lab understood no messages between the nodes', remedy: useRpc };
  const unmatched = {
    reason: 'no captured log entry contains the value of an answered write',
    remedy: 'Put the written value into the command as plain text (docs/rpc.md).',
  };
  const checks = allOf(
    {
      rules: {
        findings: findingsOf(checkCapture(passed, first, events, index)),
        ...conclude({ calls }, uncaptured),
      },
      responses: { findings: findingsOf(violations), ...conclude({ responses: compared }, unmatched) },
    },
    uncaptured,
  );
  const gap = captureGap(facts);
  if (gap !== undefined) return { findings: checks.findings, skipped: gap };
  return { ...checks, skipKind: plan.nodes.length === 1 ? 'not-applicable' : 'not-checked' };
});

const useRpc =
  'Send the calls of docs/rpc.md between the nodes, or use an adapter that names their wire protocol.';

function findingOf(found: Violation): Finding {
  const { rule, atNs = 0, message } = found;
  return violation({
    summary: `At ${seconds(atNs)}, ${message}.`,
    events: [],
    rule,
    deed: formatDetails(found),
  });
}

/** After a gap most rules cannot be checked, so finding no violation is not a pass. */
function captureGap({ messages: lines = [] }: Facts): Skip | undefined {
  const gap = lines.find((line) => 'unheard' in line);
  if (gap === undefined) return undefined;
  const at = lines.indexOf(gap);
  const callsIn = (some: typeof lines): number => some.filter((line) => 'call' in line).length;
  return {
    reason:
      `the capture is incomplete from ${seconds(gap.time)} on (nodes/${messagesFile}, line ${at + 1}: ${gap.unheard}); ` +
      `${callsIn(lines.slice(0, at))} calls before that were checked in full, and ${callsIn(lines.slice(at))} after it only for direct contradictions`,
    remedy:
      'Keep other protocols off the peer port, or shorten the run if the capture reached its size limit (docs/rpc.md).',
  };
}

/** The answers to writes whose values are found in commands. */
function toldClients({ operations }: Facts): readonly WriteResponse[] {
  const comparedNs = new Map<string, number>();
  for (const { invoke, startNs } of operations)
    if (invoke.type === 'invoke' && invoke.f === 'cas' && invoke.value.from !== null)
      comparedNs.set(invoke.value.from, Math.min(startNs, comparedNs.get(invoke.value.from) ?? Infinity));
  return operations.flatMap((operation): WriteResponse[] => {
    const { outcome, startNs, endNs, completion } = operation;
    const value = valueToWrite(operation);
    if (!isPlain(value) || (outcome === 'ok' ? !hasWritten(completion) : comparedNs.has(value))) return [];
    const promise = { node: nodeOf(operation), value, outcome, sentNs: startNs, timeNs: endNs };
    return [{ ...promise, comparedNs: comparedNs.get(value) ?? Infinity }];
  });
}

/** The changes and transfers that were answered 200. */
function toldOperator({ history }: Facts): readonly OperatorResponse[] {
  const sentNs = new Map<number, number>();
  return history.flatMap((event): OperatorResponse[] => {
    if (event.f !== 'change-membership' && event.f !== 'transfer-leadership') return [];
    const { f, node, time: timeNs, type, value } = event;
    if (type === 'invoke') sentNs.set(value.request, timeNs);
    if (type !== 'ok') return [];
    const promise = { node, sentNs: sentNs.get(value.request) ?? timeNs, timeNs };
    return [
      f === 'change-membership'
        ? { ...promise, voters: value.to.voters }
        : { ...promise, successor: value.to },
    ];
  });
}

/** When nodes went down that ran, and when their disks were emptied. */
function endsOf({ lives, history }: Facts): readonly NodeEvent[] {
  return [
    ...[...lives].flatMap(([node, spans]) => spans.map(({ toNs }) => ({ node, timeNs: toNs }))),
    ...history.flatMap((event) =>
      event.f === 'emptied' ? { node: event.node, timeNs: event.time, isDiskWiped: true } : [],
    ),
  ];
}

/** Two answers have to agree on a configuration, since what one tells need not be of one moment. */
function configurationsTold({ pollsByNode }: Facts): readonly NodeEvent[] {
  return [...pollsByNode.values()].flatMap(successivePolls).flatMap(([{ node, status }, next]) => {
    const { configIndex = 0, commitIndex = 0 } = status;
    if (configIndex > commitIndex) return [];
    const configuration = Math.min(configIndex, next.status.configIndex ?? 0);
    return { node, timeNs: next.answeredNs, configIndex: configuration };
  });
}
