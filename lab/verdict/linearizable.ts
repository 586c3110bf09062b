/** Whether some order explains all answers: each operation takes effect between its call and its answer. */
import { checkRegisters } from '@raft-lab/workloads';
import type { PartitionResult, Wording } from 'porcupine-ts';
import { isClientEvent, type Operation } from '../history/operations.ts';
import { ruleOfAnswers } from './cause/wrong-answer.ts';
import { attemptsOf, describeOperation, nodeOf } from './describe-operation.ts';
import type { Facts } from './facts/facts.ts';
import { operationTimes, type TimeText } from './operation-times.ts';
import { doubt, property, violation, type Evidence } from './property.ts';

export const linearizable = property('linearizable', 'safety', (facts) => {
  const operations = new Map(facts.operations.map((operation) => [operation.invoke.index, operation]));
  const answered = facts.operations.filter(({ outcome }) => outcome === 'ok').length;
  const later = facts.rest?.violation;
  if (answered === 0 && later === undefined)
    return [
      doubt(
        'safety',
        'No operation was answered, so there is nothing to order. A run that is served would decide it.',
      ),
    ];
  const { verdict, partitions } = checkRegisters(facts.history.filter(isClientEvent));
  if (verdict !== 'illegal' && later !== undefined)
    return [
      violation({
        summary: `No order explains the answers on key ${later.key} up to line ${later.event + 1} of the history.`,
        events: [],
      }),
    ];
  switch (verdict) {
    case 'linearizable':
      return { holds: `${answered} answers over ${partitions.length} keys fit one order a key.` };
    case 'illegal':
      // The first violation comes first.
      return partitions
        .flatMap((partition) => violationEvidence(partition, operations, facts))
        .toSorted((a, b) => (a.events.at(-1) ?? 0) - (b.events.at(-1) ?? 0))
        .map(violation);
    case 'undecided':
      return partitions.flatMap(({ key, reason }) =>
        reason === undefined ? [] : [doubt('safety', `Key ${key} is undecided: ${reason}.`)],
      );
  }
});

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
  const rule = ruleOfAnswers(facts, core, isAborted);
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
