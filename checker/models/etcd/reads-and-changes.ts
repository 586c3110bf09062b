/** Extracts from one answer the keys that the request read, and those that it changed. */
import type { Operation } from '../../operation.ts';
import type { EtcdInput, EtcdKeyValue, EtcdOutput, EtcdResult } from './requests.ts';

export type EtcdOperation = Operation<EtcdInput, EtcdOutput>;

/** A key was as it says from its `modRevision` until this revision, and perhaps longer. */
export interface KeyRead {
  readonly kv: EtcdKeyValue;
  readonly until: number;
  readonly hasValue: boolean;
}

/**
 * Whether the range read the store's current revision. The model keeps no history with which an older one
 * could be compared.
 */
export function isCurrentRange({ input, outcome, output }: EtcdOperation): boolean {
  if (outcome !== 'ok' || input.f !== 'range' || output?.kvs === undefined) return false;
  return (input.revision ?? output.revision) === output.revision;
}

export function* readsIn(operation: EtcdOperation): Generator<KeyRead> {
  const { input, output } = operation;
  const { revision = 0, succeeded = false, results = [] } = output ?? {};
  if (input.f === 'range' && isCurrentRange(operation)) {
    yield* listed(output ?? {}, revision, input.keysOnly);
  }
  if (input.f !== 'txn') return;
  const actions = succeeded ? input.success : input.failure;
  for (const [place, action] of actions.entries()) {
    // A transaction may change the keys that it has read.
    if (action.f === 'range') yield* listed(results[place] ?? {}, revision - 1, action.keysOnly);
  }
}

function* listed({ kvs = [] }: EtcdResult, until: number, keysOnly = false): Generator<KeyRead> {
  for (const kv of kvs) yield { kv, until, hasValue: !keysOnly };
}

export interface Change {
  readonly f: 'put' | 'delete';
  readonly key: string;
}

/** The changes of a transaction, in their order; `undefined` without an answer that tells them. */
export function changesIn(input: EtcdInput, output: EtcdOutput | undefined): readonly Change[] | undefined {
  const { succeeded, results = [] } = output ?? {};
  if (input.f !== 'txn' || succeeded === undefined) return undefined;
  return (succeeded ? input.success : input.failure).flatMap(({ f, key }, place) =>
    f === 'put' || (f === 'delete' && results[place]?.deleted === 1) ? { f, key } : [],
  );
}

/** By revision, the changes of the write that made it, if its answer tells them. */
export function writesOf(operations: readonly EtcdOperation[]): ReadonlyMap<number, readonly Change[]> {
  const changes = new Map<number, readonly Change[]>();
  for (const { input, outcome, output } of operations) {
    const its = outcome === 'ok' ? changesIn(input, output) : undefined;
    if (its !== undefined && its.length > 0) changes.set(output?.revision ?? 0, its);
  }
  return changes;
}
