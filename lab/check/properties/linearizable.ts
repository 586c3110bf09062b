/**
 * Checks linearizability: each operation appears to take effect at one instant between request and response. A read
 * that the adapter declares as local may take effect earlier, as far back as its bound.
 */
import { checkKeys, toKeyOperations, type KeyOperation } from '@raft-lab/workloads';
import type { PartitionResult } from 'porcupine-ts';
import { conclude, type Skip } from '../../support/check-outcome.ts';
import { hasWritten, isClientEvent, type Operation } from '../../formats/history/operations.ts';
import { describeDataLoss } from '../diagnosis/data-loss.ts';
import { lastLineOf } from '../describe-operation.ts';
import type { Evidence } from '../evidence.ts';
import { lacksTerms, type Facts } from '../facts/facts.ts';
import { evidenceMax, inconclusive, violation } from '../finding.ts';
import { legible } from '../format.ts';
import { checkKey, findHarms, type KeyBounds } from '../harms/find-harms.ts';
import { textOfHarm, evidenceOf, type ViolationText, type OperationsById } from '../harms/harm-evidence.ts';
import { harmNames } from '../harms/harm.ts';
import { pastListed } from '../harms/past-listed.ts';
import { declaredBounds, settledReads, withBounds } from '../harms/read-bounds.ts';
import { requiredProperty, type PropertyOutcome } from '../property.ts';
import { runToTheEnd } from './skips.ts';

export const linearizable = requiredProperty('linearizable', 'safety', (facts) =>
  checkLinearizable('linearizable', facts, toKeyOperations(facts.history.filter(isClientEvent))),
);

/** @param checked the operations of `facts`, each with the interval in which it must take effect */
export function checkLinearizable(
  property: string,
  facts: Facts,
  checked: readonly KeyOperation[],
  settled = settledReads(facts),
): PropertyOutcome {
  const { localReads } = facts.guarantees;
  const bounds = { settled, declared: localReads === 'none' ? undefined : declaredBounds(facts, settled) };
  const keys = checkKeys(owed(checked, bounds));
  const later = facts.rest?.violation;
  if (later !== undefined && keys.every(({ verdict }) => verdict !== 'illegal'))
    return [
      violation({
        summary: `The operations on key ${legible(later.key)} up to line ${later.event + 1} of the history are not linearizable.`,
        events: [later.event],
      }),
    ];
  const { evidence, undecided } = examine(property, facts, checked, keys, bounds);
  const findings = [
    ...evidence.map(violation),
    ...undecided.map(({ key, reason }) =>
      inconclusive('safety', `The check of key ${legible(key)} is inconclusive: ${reason}.`),
    ),
  ];
  const succeeded = facts.operations.filter(({ outcome }) => outcome === 'ok');
  const missing = missingEvidence(succeeded, bounds);
  const counts = { operations: succeeded.length, keys: keys.length };
  if (missing !== undefined) return { findings, skipped: missing };
  if (bounds.declared === undefined)
    return {
      findings,
      ...conclude(counts, noEvidence('no operation succeeded')),
      holds: `${succeeded.length} successful operations on ${keys.length} keys are linearizable.`,
    };
  const atLeaders = bounds.declared.size - settled.size;
  return {
    findings,
    ...conclude({ ...counts, 'final reads': settled.size }, noEvidence('no operation succeeded')),
    holds: `${succeeded.length} successful operations on ${keys.length} keys are linearizable, except that local reads may be stale.`,
    skippedChecks: localReads === 'followers' && atLeaders === 0 ? [unknownLeader(facts)] : [],
  };
}

function owed(operations: readonly KeyOperation[], { declared }: KeyBounds): readonly KeyOperation[] {
  return declared === undefined ? operations : withBounds(operations, declared);
}

/** Returns the evidence of each harm on each key, and the keys without a verdict. */
function examine(
  property: string,
  facts: Facts,
  checked: readonly KeyOperation[],
  keys: readonly PartitionResult[],
  bounds: KeyBounds,
): { readonly evidence: Evidence[]; readonly undecided: PartitionResult[] } {
  const undecided = keys.filter(({ verdict }) => verdict === 'undecided');
  const illegal = keys.filter(({ verdict }) => verdict === 'illegal');
  if (illegal.length === 0) return { evidence: [], undecided };
  const operations = new Map(facts.operations.map((operation) => [operation.invoke.index, operation]));
  const byKey = Map.groupBy(checked, ({ input }) => input.key);
  const check = (some: readonly KeyOperation[]): PartitionResult | undefined => checkKey(owed(some, bounds));
  const texts = illegal.flatMap((first) => {
    const { left, result } = pastListed(byKey.get(first.key) ?? [], first, {
      property,
      facts,
      operations,
      check,
    });
    if (result.verdict === 'undecided') undecided.push(result);
    if (result.verdict !== 'illegal') return [];
    const { harms, doubt } = findHarms(left, bounds);
    if (doubt !== undefined) undecided.push(doubt);
    // The undecided result below affects the verdict only if the user has accepted the stale read.
    else if (
      harms.some(({ harm }) => harm === 'stale-read') &&
      !left.some(({ id }) => bounds.settled.has(id))
    )
      undecided.push({
        ...result,
        reason: 'after its stale read, no settled read shows whether a write is lost',
      });
    return harms.map((proven) => textOfHarm(proven, result.violation, operations));
  });
  return { evidence: inOrder(texts, operations, facts), undecided };
}

/**
 * Puts the earliest example of each harm first, from the worst harm down. Thousands of keys can be lost at once, so
 * only those that a report shows get a diagnosis.
 */
function inOrder(texts: readonly ViolationText[], operations: OperationsById, facts: Facts): Evidence[] {
  const endOf = ({ core }: ViolationText): number =>
    Math.max(0, ...core.flatMap((id) => operations.get(id) ?? []).map(lastLineOf));
  const byTime = texts.toSorted((a, b) => endOf(a) - endOf(b));
  const examples = harmNames.flatMap((name) => byTime.find(({ harm }) => harm === name) ?? []);
  const [first, ...others] = [...new Set([...examples, ...byTime])].map((text, at) =>
    evidenceOf(text, operations, at < evidenceMax || facts.accepts ? facts : undefined),
  );
  if (first === undefined) return [];
  const loss = first.harm === 'stale-read' ? [] : describeDataLoss(facts);
  return [{ ...first, details: [...(first.details ?? []), ...loss] }, ...others];
}

/**
 * Returns why the history proves nothing, or undefined if it does prove something. A history is trivially linearizable
 * if it has only writes, or only reads of registers that were never written.
 */
function missingEvidence(
  succeeded: readonly Operation[],
  { settled, declared }: KeyBounds,
): Skip | undefined {
  if (succeeded.length === 0) return noEvidence('no operation succeeded');
  if (succeeded.every(({ f }) => f === 'write' || f === 'append'))
    return noEvidence('no read or compare-and-set succeeded');
  const showsWrite = ({ completion }: Operation): boolean =>
    hasWritten(completion) || (completion?.f === 'read' && completion.value !== null);
  if (!succeeded.some(showsWrite)) return noEvidence('no write is known to have taken effect');
  return declared === undefined || settled.size > 0
    ? undefined
    : {
        reason: 'no node had caught up for the final reads, and a local read cannot show a lost write',
        remedy: runToTheEnd,
      };
}

function noEvidence(reason: string): Skip {
  return { reason, remedy: 'The check needs a run in which both reads and writes succeed.' };
}

function unknownLeader(facts: Facts): Skip & { readonly name: string } {
  return {
    name: 'leader-reads',
    reason: 'no read is known to have been served by a leader, so all reads were allowed to be stale',
    remedy: lacksTerms(facts) ? 'Report the role and the term in the status.' : 'Run longer.',
  };
}
