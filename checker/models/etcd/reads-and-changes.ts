/** Extracts from a response the keys that the request read and the keys that it changed. */
import type { Operation } from '../../operation.ts';
import type { EtcdInput, EtcdKeyValue, EtcdOutput, EtcdResult } from './requests.ts';

export type EtcdOperation = Operation<EtcdInput, EtcdOutput>;

/**
 * One key that a request read, with its value. That value was current from revision `kv.modRevision` until at
 * least revision `until`.
 */
export interface KeyRead {
  readonly kv: EtcdKeyValue;
  readonly until: number;
  readonly hasValue: boolean;
}

/**
 * Whether the operation is a successful range request at the current revision. Ranges at older revisions
 * cannot be checked, because the model keeps no old revisions.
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
  for (const [index, action] of actions.entries()) {
    // `revision` is the revision after the transaction. The transaction may have changed a key after reading
    // it, so the values read are known to be current only up to `revision - 1`.
    if (action.f === 'range') yield* listed(results[index] ?? {}, revision - 1, action.keysOnly);
  }
}

function* listed({ kvs = [] }: EtcdResult, until: number, keysOnly = false): Generator<KeyRead> {
  for (const kv of kvs) yield { kv, until, hasValue: !keysOnly };
}

export interface Change {
  readonly f: 'put' | 'delete';
  readonly key: string;
}

/** Returns the changes of a transaction in order, or `undefined` if there is no response that shows them. */
export function changesIn(input: EtcdInput, output: EtcdOutput | undefined): readonly Change[] | undefined {
  const { succeeded, results = [] } = output ?? {};
  if (input.f !== 'txn' || succeeded === undefined) return undefined;
  return (succeeded ? input.success : input.failure).flatMap(({ f, key }, index) =>
    f === 'put' || (f === 'delete' && results[index]?.deleted === 1) ? { f, key } : [],
  );
}

/**
 * Maps each revision to the changes made in that revision. Covers only revisions whose write got a response
 * that shows the changes.
 */
export function writesOf(operations: readonly EtcdOperation[]): ReadonlyMap<number, readonly Change[]> {
  const changes = new Map<number, readonly Change[]>();
  for (const { input, outcome, output } of operations) {
    const revisionChanges = outcome === 'ok' ? changesIn(input, output) : undefined;
    if (revisionChanges !== undefined && revisionChanges.length > 0)
      changes.set(output?.revision ?? 0, revisionChanges);
  }
  return changes;
}
