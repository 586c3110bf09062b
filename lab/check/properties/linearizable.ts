/** Whether some order explains all answers: each operation takes effect between its call and its answer. */
import { checkRegisters } from '@raft-lab/workloads';
import type { PartitionResult, Wording } from 'porcupine-ts';
import { conclude } from '../../support/check-outcome.ts';
import { hasWritten, isClientEvent, type Operation } from '../../formats/history/operations.ts';
import { ruleOfResponses } from '../diagnosis/non-linearizable.ts';
import { attemptsOf, describeOperation, nodeOf } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import { operationTimes, type TimeText } from '../operation-times.ts';
import { inconclusive, requiredProperty, violation, type Evidence } from '../property.ts';

export const linearizable = requiredProperty('linearizable', 'safety', (facts) => {
  const operations = new Map(facts.operations.map((operation) => [operation.invoke.index, operation]));
  const answered = facts.operations.filter(({ outcome }) => outcome === 'ok');
  const later = facts.rest?.violation;
  const { verdict, partitions } = checkRegisters(facts.history.filter(isClientEvent));
  if (verdict !== 'illegal' && later !== undefined)
    return [
      violation({
        summary: `No order explains the answers on key ${later.key} up to line ${later.event + 1} of the history.`,
        events: [],
      }),
    ];
  const findings = [
    // The first violation comes first.
    ...partitions
      .flatMap((partition) => violationEvidence(partition, operations, facts))
      .toSorted((a, b) => (a.events.at(-1) ?? 0) - (b.events.at(-1) ?? 0))
      .map(violation),
    ...partitions.flatMap(({ key, reason }) =>
      reason === undefined ? [] : [inconclusive('safety', `Key ${key} is undecided: ${reason}.`)],
    ),
  ];
  const missing = missingEvidence(answered);
  const counts = missing === undefined ? { operations: answered.length, keys: partitions.length } : {};
  return {
    findings,
    ...conclude(counts, {
      reason: missing ?? '',
      remedy: 'A run in which reads and writes succeed would decide it.',
    }),
    holds: `${answered.length} answers over ${partitions.length} keys fit one order a key.`,
  };
});

/** Writes alone fit any order, and so do reads of registers that were never written. */
function missingEvidence(answered: readonly Operation[]): string | undefined {
  if (answered.length === 0) return 'no operation was answered, so there is nothing to order';
  if (answered.every(({ f }) => f === 'write')) return 'no read or compare-and-set was answered';
  const showsWrite = ({ completion }: Operation): boolean =>
    hasWritten(completion) || (completion?.f === 'read' && completion.value !== null);
  return answered.some(showsWrite) ? undefined : 'no write is known to have taken effect';
}

type Operations = ReadonlyMap<number, Operation>;

function violationEvidence(
  { key, violation: found }: PartitionResult,
  operations: Operations,
  facts: Facts,
): Evidence[] {
  if (found === undefined) return [];
  const core = found.core.flatMap((id) => operations.get(id) ?? []);
  const timeText = operationTimes(core);
  const explanation = `${capital(found.anomaly)} on key ${key}: ${found.explain(wordingOf(operations, timeText))}`;
  // An operation that took effect against its answer has mostly been sent more than once.
  const isAborted = found.anomaly === 'aborted read';
  const sent = isAborted ? core.flatMap(sentAgain) : [];
  const rule = ruleOfResponses(facts, core, isAborted);
  return [
    {
      summary: [explanation, ...sent].join(' '),
      ...(rule === undefined ? {} : { rule }),
      events: core
        .flatMap(({ invoke, completion }) =>
          completion === undefined ? [invoke.index] : [invoke.index, completion.index],
        )
        .toSorted((a, b) => a - b),
      details: core.map((operation) => describeOperation(operation, timeText)),
    },
  ];
}

function sentAgain(operation: Operation): string[] {
  const attempts = attemptsOf(operation);
  return attempts === undefined
    ? []
    : [`The ${operation.f} of process ${operation.process} was ${attempts}.`];
}

/** How the checker's sentences name our operations. */
function wordingOf(operations: Operations, timeText: TimeText): Wording {
  return {
    who: (id) => {
      const operation = operations.get(id);
      return operation === undefined
        ? `operation ${id}`
        : `process ${operation.process} at ${nodeOf(operation)}`;
    },
    began: (id) => timeText(operations.get(id)?.startNs ?? 0),
    ended: (id) => timeText(operations.get(id)?.endNs ?? 0),
  };
}

function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
