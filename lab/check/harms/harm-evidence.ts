/** Words a violation of linearizability, and the harm that it proves. */
import type { KeyOperation } from '@raft-lab/workloads';
import type { Violation, Wording } from 'porcupine-ts';
import { hasWritten, type Operation } from '../../formats/history/operations.ts';
import { attemptsOf, describeOperation, nodeOf } from '../describe-operation.ts';
import { ruleOfResponses } from '../diagnosis/non-linearizable.ts';
import type { Evidence } from '../evidence.ts';
import type { Facts } from '../facts/facts.ts';
import { escapeInvisible, firstSentence, legible } from '../format.ts';
import { operationTimes, type TimeText } from '../operation-times.ts';
import { withValueNames } from '../value-names.ts';
import type { MissingAppend, ProvenHarm } from './find-harms.ts';
import { harmOfAnomaly, type HarmName } from './harm.ts';
import { submittedValue } from './values.ts';
import type { WrongValue } from './wrong-values.ts';

export type OperationsById = ReadonlyMap<number, Operation>;

/** The operations of a violation, and its explanation. */
export interface ViolationText extends Pick<Violation, 'anomaly' | 'core'> {
  readonly harm?: HarmName;
  readonly title: string;
  explain(wording: Required<Wording>): string;
}

/** The checker's own text. That of `no order` begins with these words itself. */
export function textOf(violation: Violation): ViolationText {
  const { anomaly, core } = violation;
  const title = anomaly === 'no order' ? '' : anomaly.charAt(0).toUpperCase() + anomaly.slice(1);
  return { anomaly, core, title, explain: (wording) => violation.explain(wording) };
}

/** @param first the earliest violation on the key, which is closer to the cause than a proof at the end of the run */
export function textOfHarm(
  proven: ProvenHarm,
  first: Violation | undefined,
  operations: OperationsById,
): ViolationText {
  const { harm } = proven;
  if (first !== undefined && harmOfAnomaly[first.anomaly] === harm) return { ...textOf(first), harm };
  if ('writers' in proven) return ofWrongValue(proven);
  if ('missing' in proven) return ofMissingAppend(harm, proven);
  const { violation } = proven;
  if (harm === 'lost-write') return ofLoss(violation, first, operations);
  const text = { ...textOf(violation), harm, title: harm === 'stale-read' ? 'Stale read' : 'Contradiction' };
  if (violation.anomaly !== 'lost update') return text;
  // The checker infers a loss from two stale reads, which does not prove one.
  return { ...text, explain: (wording) => firstSentence(violation.explain(wording)) };
}

function ofLoss(proof: Violation, first: Violation | undefined, operations: OperationsById): ViolationText {
  const [prover, witness] = [proof, first].map((each) => offenderIn(each?.core ?? [], operations));
  const common = { harm: 'lost-write', title: 'Lost write' } as const;
  if (prover?.completion?.f !== 'read') return { ...textOf(proof), ...common };
  const isSameLoss = witness !== undefined && valueSeenBy(witness) === prover.completion.value;
  const shown = first !== undefined && isSameLoss && first.anomaly !== 'no order' ? first : proof;
  return {
    ...textOf(shown),
    ...common,
    explain: (wording) =>
      `${firstSentence(shown.explain(wording))} ${nodeOf(prover)} still returned that at ${wording.ended(prover.invoke.index)}, after it had returned a later write to another key.`,
  };
}

function valueSeenBy({ completion }: Operation): string | null | undefined {
  if (completion?.type !== 'ok') return undefined;
  return completion.f === 'cas' ? completion.value.value : completion.value;
}

function ofWrongValue({ harm, value, observer, writers }: WrongValue): ViolationText {
  const { anomaly, title, why } = (
    {
      'invented-value': { anomaly: 'phantom', title: 'Phantom', why: ', but no client had sent it' },
      'rejected-write': {
        anomaly: 'aborted read',
        title: 'Aborted read',
        why: ', but its write was rejected',
      },
      'repeated-write': {
        anomaly: 'no order',
        title: 'Repeated write',
        why: ' twice, but it was appended once',
      },
    } as const
  )[harm];
  return {
    harm,
    anomaly,
    title,
    core: idsOf([...writers, observer]),
    explain: ({ who, ended }) =>
      `The response to ${who(observer.id)} (ended at ${ended(observer.id)}) shows that the key held ${legible(value)}${why}.`,
  };
}

function ofMissingAppend(harm: HarmName, { observer, missing, later }: MissingAppend): ViolationText {
  const isLost = harm === 'lost-write';
  const proof =
    later === undefined
      ? ' Its node had returned a later write to another key.'
      : ` It has the later ${legible(submittedValue(later))}.`;
  return {
    harm,
    anomaly: isLost ? 'lost update' : 'stale read',
    title: isLost ? 'Lost write' : 'Stale read',
    core: idsOf([missing, ...(later === undefined ? [] : [later]), observer]),
    explain: ({ who, began, ended }) =>
      `The read of ${who(observer.id)} (began at ${began(observer.id)}) lacks ${legible(submittedValue(missing))}, which ${who(missing.id)} had appended (ended at ${ended(missing.id)}).${isLost ? proof : ''}`,
  };
}

function idsOf(operations: readonly KeyOperation[]): number[] {
  return operations.map(({ id }) => id).toSorted((a, b) => a - b);
}

/** Returns the operation to blame: a rejected write that took effect, or else the last response. */
export function offenderIn(core: readonly number[], operations: OperationsById): Operation | undefined {
  const latestFirst = core
    .flatMap((id) => operations.get(id) ?? [])
    .filter(({ outcome }) => outcome !== 'info')
    .toSorted((a, b) => b.endNs - a.endNs);
  return (
    latestFirst.find(({ outcome }) => outcome === 'fail') ??
    latestFirst.find(({ completion }) => !hasWritten(completion)) ??
    latestFirst[0]
  );
}

/** @param facts if given, the evidence names the violated rule */
export function evidenceOf(
  text: ViolationText,
  operations: OperationsById,
  facts: Facts | undefined,
): Evidence {
  const { harm, anomaly, title } = text;
  const core = text.core.flatMap((id) => operations.get(id) ?? []);
  const timeText = operationTimes(core);
  const heading = title === '' ? '' : `${title} on key ${legible(core[0]?.key)}: `;
  const explanation = `${heading}${escapeInvisible(text.explain(wordingOf(operations, timeText)))}`;
  // In an "aborted read", a write took effect although its response said that it had not. This usually
  // involves a retry, so list the attempts of the operations.
  const isAborted = anomaly === 'aborted read';
  const sent = isAborted ? core.flatMap(describeRetries) : [];
  const rule = harm === 'repeated-write' ? undefined : facts && ruleOfResponses(facts, core, isAborted);
  return {
    summary: [withValueNames(explanation, core), ...sent].join(' '),
    ...(rule === undefined ? {} : { rule }),
    anomaly,
    ...(harm && { harm }),
    events: core
      .flatMap(({ invoke, completion }) =>
        completion === undefined ? [invoke.index] : [invoke.index, completion.index],
      )
      .toSorted((a, b) => a - b),
    details: core.map((operation) => describeOperation(operation, timeText)),
  };
}

function describeRetries(operation: Operation): string[] {
  const attempts = attemptsOf(operation);
  return attempts === undefined ? [] : [`The ${operation.f} of client ${operation.process} was ${attempts}.`];
}

/** Returns how the checker's explanations refer to operations: by client, node and time. */
function wordingOf(operations: OperationsById, timeText: TimeText): Required<Wording> {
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
