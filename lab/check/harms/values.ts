/** Which values an operation submits, and which it shows to have been stored. */
import { appendedValues, type KeyOperation } from '@raft-lab/workloads';

export function submittedValue({ input }: KeyOperation): string | undefined {
  if (input.f === 'read') return undefined;
  return (input.f === 'cas' ? input.to : input.value) ?? undefined;
}

/** Returns what the key held when the operation took effect, if its response shows that. */
export function observedValue({ input, output, outcome }: KeyOperation): string | null | undefined {
  if (outcome !== 'ok') return undefined;
  return input.f === 'cas' && output?.swapped === true ? input.from : output?.value;
}

/** @param isList whether the key has appends, so that its value consists of several */
export function observedValues(operation: KeyOperation, isList: boolean): string[] {
  const value = observedValue(operation) ?? null;
  return isList ? appendedValues(value) : value === null ? [] : [value];
}

export function isMismatch({ input, output }: KeyOperation): boolean {
  return input.f === 'cas' && output?.swapped === false;
}

export function isAcknowledged(operation: KeyOperation): boolean {
  return operation.outcome === 'ok' && operation.input.f !== 'read' && !isMismatch(operation);
}

/** An operation of unknown outcome may take effect at any time, or never. So it cannot cause a violation by itself. */
export function withUnknownOutcome(operation: KeyOperation): KeyOperation {
  return { ...operation, outcome: 'info', output: undefined, return: Infinity };
}

export function byValue(operations: readonly KeyOperation[]): Map<string | undefined, KeyOperation[]> {
  return Map.groupBy(operations, submittedValue);
}
