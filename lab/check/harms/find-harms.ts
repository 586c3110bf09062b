/**
 * Decides which harms the history of one key proves. A read that misses a write may only be late, so a loss needs
 * more: a response that no lag can explain. So the history is checked again with weaker demands on its reads.
 */
import { checkKeys, type KeyOperation } from '@raft-lab/workloads';
import type { PartitionResult, Violation } from 'porcupine-ts';
import { harmOfAnomaly, type HarmName } from './harm.ts';
import { withBounds, type ReadBounds } from './read-bounds.ts';
import { byValue, isAcknowledged, isMismatch, observedValue, observedValues } from './values.ts';
import { withoutWrongValues, wrongValues, type WrongValue } from './wrong-values.ts';

export interface KeyBounds {
  readonly settled: ReadBounds;
  /** Undefined if every read must be linearizable. */
  readonly declared: ReadBounds | undefined;
}

/** A read of a list that lacks an acknowledged append. */
export interface MissingAppend {
  readonly observer: KeyOperation;
  readonly missing: KeyOperation;
  /** An acknowledged append that the read has, although it began after `missing` had ended. */
  readonly later: KeyOperation | undefined;
}

export type ProvenHarm =
  | WrongValue
  | ({ readonly harm: HarmName } & MissingAppend)
  | { readonly harm: HarmName; readonly violation: Violation };

export interface KeyHarms {
  readonly harms: readonly ProvenHarm[];
  /** Set if the order of the operations could not be checked. */
  readonly doubt?: PartitionResult;
}

/** @param operations those of one key, at their real times */
export function findHarms(operations: readonly KeyOperation[], { settled, declared }: KeyBounds): KeyHarms {
  const isList = operations.some(({ input }) => input.f === 'append');
  const wrong = wrongValues(operations, isList);
  const harms = [...Map.groupBy(wrong, ({ harm }) => harm).values()].flatMap((same) => same.slice(0, 1));
  const rest = withoutWrongValues(operations, wrong, isList);
  const owed = declared === undefined ? rest : withBounds(rest, declared);
  const result = checkKey(owed);
  if (result?.verdict === 'undecided') return { harms, doubt: result };
  const violation = result?.violation;
  if (violation === undefined) return { harms };
  const worse = worseThanLag(rest, settled, isList, violation);
  const missing = isList && worse === undefined ? missingAppend(owed) : undefined;
  return { harms: [...harms, worse ?? { harm: 'stale-read', ...(missing ?? { violation }) }] };
}

/** Returns undefined if a lag explains the violation. A loss is returned alone, because it explains the stale reads too. */
function worseThanLag(
  operations: readonly KeyOperation[],
  settled: ReadBounds,
  isList: boolean,
  violation: Violation,
): ProvenHarm | undefined {
  const updates = operations.filter((operation) => !isMismatch(operation));
  const lost = isList ? missingAppend(withBounds(updates, settled)) : lostRegisterWrite(updates, settled);
  if (lost !== undefined) return { harm: 'lost-write', ...lost };
  const lagging = checkKey(withBounds([...updates, ...mismatchesAsReads(operations)], settled));
  if (lagging === undefined || lagging.verdict === 'linearizable') return undefined;
  return { harm: 'contradiction', violation: lagging.violation ?? violation };
}

export function checkKey(operations: readonly KeyOperation[]): PartitionResult | undefined {
  return checkKeys(operations)[0];
}

/** A value that was never acknowledged may vanish, so the reads that return one are left out. */
function lostRegisterWrite(
  updates: readonly KeyOperation[],
  settled: ReadBounds,
): { readonly violation: Violation } | undefined {
  const acknowledged = byValue(updates.filter(isAcknowledged));
  const proving = updates.filter((operation) => {
    const value = observedValue(operation) ?? null;
    return (
      operation.input.f !== 'read' ||
      (settled.has(operation.id) && (value === null || acknowledged.has(value)))
    );
  });
  const violation = checkKey(withBounds(proving, settled))?.violation;
  if (violation === undefined) return undefined;
  const lacksWriter = violation.anomaly === 'circular swaps' || violation.anomaly in harmOfAnomaly;
  return lacksWriter ? undefined : { violation };
}

/** Returns the first read that lacks an append which ended before its call, or before one that it has began. */
function missingAppend(operations: readonly KeyOperation[]): MissingAppend | undefined {
  const appends = operations.filter(isAcknowledged);
  const appendsOf = byValue(appends);
  const reads = operations.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
  for (const observer of reads.toSorted((a, b) => a.return - b.return)) {
    const present = observedValues(observer, true).flatMap((value) => appendsOf.get(value) ?? []);
    for (const missing of appends.filter((append) => !present.includes(append))) {
      const later = present.find(({ call }) => call > missing.return);
      if (later !== undefined || observer.call > missing.return) return { observer, missing, later };
    }
  }
  return undefined;
}

/** A compare-and-set that did not swap has changed nothing, so it may be as stale as a read. */
function mismatchesAsReads(operations: readonly KeyOperation[]): KeyOperation[] {
  return operations.filter(isMismatch).flatMap((operation): KeyOperation | [] => {
    const { input, output } = operation;
    const value = output?.value;
    if (input.f !== 'cas' || value === input.from) return operation;
    if (value !== undefined) return { ...operation, input: { f: 'read', key: input.key }, output: { value } };
    // The initial state explains every other mismatch.
    return input.from === null ? { ...operation, call: 0 } : [];
  });
}
