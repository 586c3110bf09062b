/**
 * Checks linearizability: each operation appears to take effect at one instant between request and response.
 */
import { registersModel, toOperations, type RegisterOperation } from '@raft-lab/workloads';
import { checkOperations, type PartitionResult, type Wording } from 'porcupine-ts';
import { conclude } from '../../support/check-outcome.ts';
import { hasWritten, isClientEvent, type Operation } from '../../formats/history/operations.ts';
import { describeDataLoss } from '../diagnosis/data-loss.ts';
import { ruleOfResponses } from '../diagnosis/non-linearizable.ts';
import { attemptsOf, describeOperation, lastLineOf, nodeOf } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import { escapeInvisible, legible } from '../format.ts';
import { withValueNames } from '../value-names.ts';
import { operationTimes, type TimeText } from '../operation-times.ts';
import {
  evidenceMax,
  inconclusive,
  requiredProperty,
  violation,
  type Evidence,
  type PropertyOutcome,
} from '../property.ts';

export const linearizable = requiredProperty('linearizable', 'safety', (facts) =>
  checkLinearizable(facts, toOperations(facts.history.filter(isClientEvent))),
);

/** @param checked the operations of `facts`, each with the interval in which it must take effect */
export function checkLinearizable(facts: Facts, checked: readonly RegisterOperation[]): PropertyOutcome {
  const operations = new Map(facts.operations.map((operation) => [operation.invoke.index, operation]));
  const succeeded = facts.operations.filter(({ outcome }) => outcome === 'ok');
  const later = facts.rest?.violation;
  const { verdict, partitions: keys } = checkOperations(registersModel, checked);
  const partitions = keys.map((first) => pastAccepted(first, checked, operations, facts));
  if (verdict !== 'illegal' && later !== undefined)
    return [
      violation({
        summary: `The operations on key ${legible(later.key)} up to line ${later.event + 1} of the history are not linearizable.`,
        events: [],
      }),
    ];
  const findings = [
    ...earliestFirst(partitions, operations, facts).map(violation),
    ...partitions.flatMap(({ key, reason }) =>
      reason === undefined
        ? []
        : [inconclusive('safety', `The check of key ${legible(key)} is inconclusive: ${reason}.`)],
    ),
  ];
  const missing = missingEvidence(succeeded);
  const counts = missing === undefined ? { operations: succeeded.length, keys: partitions.length } : {};
  return {
    findings,
    ...conclude(counts, {
      reason: missing ?? '',
      remedy: 'The check needs a run in which both reads and writes succeed.',
    }),
    holds: `${succeeded.length} successful operations on ${partitions.length} keys are linearizable.`,
  };
}

/**
 * Returns why the history proves nothing about linearizability, or undefined if it does prove something. A
 * history is trivially linearizable if it has only writes, or only reads of registers that were never
 * written.
 */
function missingEvidence(succeeded: readonly Operation[]): string | undefined {
  if (succeeded.length === 0) return 'no operation succeeded';
  if (succeeded.every(({ f }) => f === 'write')) return 'no read or compare-and-set succeeded';
  const showsWrite = ({ completion }: Operation): boolean =>
    hasWritten(completion) || (completion?.f === 'read' && completion.value !== null);
  return succeeded.some(showsWrite) ? undefined : 'no write is known to have taken effect';
}

type Operations = ReadonlyMap<number, Operation>;

/** Thousands of keys can be lost at once, so only those that a report shows get a diagnosis. */
function earliestFirst(
  partitions: readonly PartitionResult[],
  operations: Operations,
  facts: Facts,
): Evidence[] {
  const endOf = ({ violation: found }: PartitionResult): number =>
    Math.max(0, ...(found?.core ?? []).flatMap((id) => operations.get(id) ?? []).map(lastLineOf));
  const [first, ...others] = partitions
    .filter((partition) => partition.violation !== undefined)
    .toSorted((a, b) => endOf(a) - endOf(b))
    .flatMap((partition, at) =>
      violationEvidence(partition, operations, at < evidenceMax || facts.accepts ? facts : undefined),
    );
  if (first === undefined) return [];
  const loss = describeDataLoss(facts);
  return [{ ...first, details: [...(first.details ?? []), ...loss] }, ...others];
}

/** The number of accepted violations on one key after which the check of that key gives up. */
const acceptedMax = 500;

/**
 * The checker stops at the first violation on a key. If the user has accepted that violation, this function
 * treats the outcome of the offending operation as unknown, and checks the key again. An unknown outcome
 * cannot make a history non-linearizable, so every further violation is real.
 */
function pastAccepted(
  first: PartitionResult,
  checked: readonly RegisterOperation[],
  operations: Operations,
  facts: Facts,
): PartitionResult {
  const { accepts } = facts;
  if (accepts === undefined || first.violation === undefined) return first;
  let left = checked.filter(({ input }) => input.key === first.key);
  let result = first;
  for (let count = 0; count < acceptedMax; count += 1) {
    const [evidence] = violationEvidence(result, operations, facts);
    if (evidence === undefined || !accepts('linearizable', evidence)) return result;
    const id = offenderIn(result.violation?.core.flatMap((each) => operations.get(each) ?? []) ?? []);
    left = left.map((operation) =>
      operation.id === id
        ? { ...operation, outcome: 'info', output: undefined, return: Infinity }
        : operation,
    );
    result = checkOperations(registersModel, left).partitions[0] ?? result;
  }
  const reason = `it has more than ${acceptedMax} expected violations; shorten the run`;
  return { key: first.key, engine: first.engine, verdict: 'undecided', reason };
}

/** Returns the id of the operation to blame: a rejected write that took effect, or else the last response. */
function offenderIn(core: readonly Operation[]): number | undefined {
  const latestFirst = core.filter(({ outcome }) => outcome !== 'info').toSorted((a, b) => b.endNs - a.endNs);
  const offender =
    latestFirst.find(({ outcome }) => outcome === 'fail') ??
    latestFirst.find(({ completion }) => !hasWritten(completion)) ??
    latestFirst[0];
  return offender?.invoke.index;
}

/** @param facts if given, the evidence names the violated rule */
function violationEvidence(
  { key, violation: found }: PartitionResult,
  operations: Operations,
  facts: Facts | undefined,
): Evidence[] {
  if (found === undefined) return [];
  const core = found.core.flatMap((id) => operations.get(id) ?? []);
  const timeText = operationTimes(core);
  // The explanation of `no order` begins with these words itself.
  const title = found.anomaly === 'no order' ? '' : `${capital(found.anomaly)} on key ${legible(key)}: `;
  const explanation = `${title}${escapeInvisible(found.explain(wordingOf(operations, timeText)))}`;
  // In an "aborted read", a write took effect although its response said that it had not. This usually
  // involves a retry, so list the attempts of the operations.
  const isAborted = found.anomaly === 'aborted read';
  const sent = isAborted ? core.flatMap(describeRetries) : [];
  const rule = facts && ruleOfResponses(facts, core, isAborted);
  return [
    {
      summary: [withValueNames(explanation, core), ...sent].join(' '),
      ...(rule === undefined ? {} : { rule }),
      anomaly: found.anomaly,
      events: core
        .flatMap(({ invoke, completion }) =>
          completion === undefined ? [invoke.index] : [invoke.index, completion.index],
        )
        .toSorted((a, b) => a - b),
      details: core.map((operation) => describeOperation(operation, timeText)),
    },
  ];
}

function describeRetries(operation: Operation): string[] {
  const attempts = attemptsOf(operation);
  return attempts === undefined ? [] : [`The ${operation.f} of client ${operation.process} was ${attempts}.`];
}

/** Returns how the checker's explanations refer to operations: by client, node and time. */
function wordingOf(operations: Operations, timeText: TimeText): Wording {
  return {
    who: (id) => {
      const operation = operations.get(id);
      return operation === undefined
        ? `operation ${id}`
        : `client ${operation.process} at ${nodeOf(operation)}`;
    },
    began: (id) => timeText(operations.get(id)?.startNs ?? 0),
    ended: (id) => timeText(operations.get(id)?.endNs ?? 0),
  };
}

function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
