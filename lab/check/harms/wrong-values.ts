/** Finds the values that a key must never have held, whatever the order of its operations. */
import type { KeyOperation } from '@raft-lab/workloads';
import type { HarmName } from './harm.ts';
import { byValue, isMismatch, observedValues, withUnknownOutcome } from './values.ts';

export interface WrongValue {
  readonly harm: Extract<HarmName, 'invented-value' | 'rejected-write' | 'repeated-write'>;
  readonly value: string;
  readonly observer: KeyOperation;
  readonly writers: readonly KeyOperation[];
}

/** Returns them in the order in which they were observed. */
export function wrongValues(operations: readonly KeyOperation[], isList: boolean): WrongValue[] {
  const writersOf = byValue(operations);
  const observers = operations
    .filter(({ outcome }) => outcome === 'ok')
    .toSorted((a, b) => a.return - b.return);
  return observers.flatMap((observer) =>
    withPredecessors(observedValues(observer, isList), writersOf).flatMap(
      (value, at, values): WrongValue | [] => {
        const writers = writersOf.get(value) ?? [];
        const earlier = writers.filter(({ call }) => call < observer.return);
        if (earlier.length === 0) return { harm: 'invented-value', value, observer, writers };
        if (earlier.every((writer) => writer.outcome === 'fail' || isMismatch(writer)))
          return { harm: 'rejected-write', value, observer, writers: earlier };
        return values.indexOf(value) < at ? { harm: 'repeated-write', value, observer, writers } : [];
      },
    ),
  );
}

/** If only a compare-and-set can have written a value, the key has also held what that expected. */
function withPredecessors(
  observed: readonly string[],
  writersOf: ReadonlyMap<string | undefined, readonly KeyOperation[]>,
): string[] {
  const values = [...observed];
  for (const value of values) {
    const [writer, other] = writersOf.get(value) ?? [];
    // An acknowledged swap is an observer itself, and a rejected one may not have compared at all.
    if (writer?.input.f !== 'cas' || other !== undefined || writer.outcome !== 'info') continue;
    if (writer.input.from !== null && !values.includes(writer.input.from)) values.push(writer.input.from);
  }
  return values;
}

/** Returns the history as it would be without those harms, so that they hide no other. */
export function withoutWrongValues(
  operations: readonly KeyOperation[],
  wrong: readonly WrongValue[],
  isList: boolean,
): KeyOperation[] {
  const rejected = new Set(wrong.flatMap(({ harm, writers }) => (harm === 'rejected-write' ? writers : [])));
  const invented = wrong.filter(({ harm }) => harm === 'invented-value');
  const corrupt = new Set(invented.map(({ observer }) => observer));
  const inventedValues = new Set<string | null>(invented.map(({ value }) => value));
  return operations.map((operation) => {
    const repaired = rejected.has(operation) ? withUnknownOutcome(operation) : operation;
    const { input, output } = repaired;
    // A client compares with what it has read, so a swap from an invented value counts as a plain write.
    if (input.f === 'cas' && inventedValues.has(input.from) && !isMismatch(repaired))
      return { ...repaired, input: { f: 'write', key: input.key, value: input.to }, output: output && {} };
    if (corrupt.has(operation)) return withUnknownOutcome(repaired);
    if (!isList || typeof output?.value !== 'string') return repaired;
    return { ...repaired, output: { value: [...new Set(observedValues(repaired, true))].join('') } };
  });
}
