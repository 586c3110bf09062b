/**
 * Simplifies an etcd history before the search. etcd numbers its writes with revisions, and nearly every
 * response includes a revision. So the order of most requests is known in advance. Even a put without a
 * response can often be ordered, because a later read shows its value.
 */
import { countWhile } from '../../count-while.ts';
import type { EtcdAction } from './requests.ts';
import { changesIn, type EtcdOperation, readsIn } from './reads-and-changes.ts';

/** Returns the same operations with fewer unknown outcomes and narrower intervals. */
export function settle(operations: readonly EtcdOperation[]): readonly EtcdOperation[] {
  return endInOrder(learn(operations));
}

/**
 * Resolves transactions with an unknown outcome, using the values that reads returned. Suppose that a read
 * saw a value, and only one transaction puts that value. Then the transaction took effect, at the value's
 * modRevision.
 *
 * Values that were never read cannot be told apart. So all puts of unread values to one key are given the
 * same value, which lets the search treat those puts as interchangeable.
 */
function learn(operations: readonly EtcdOperation[]): readonly EtcdOperation[] {
  const revisions = revisionsRead(operations);
  const writers = writersOf(operations);
  const unread = new Map<string, string>();
  const anonymous = (action: EtcdAction): EtcdAction => {
    if (action.f !== 'put' || revisions.has(pair(action))) return action;
    const value = unread.get(action.key) ?? action.value;
    unread.set(action.key, value);
    return { ...action, value };
  };
  return operations.map((operation) => {
    const { input, outcome, call } = operation;
    if (outcome === 'info' && input.f === 'leaseGrant' && writers.get(`lease ${input.lease}`) === operation) {
      return { ...operation, outcome: 'ok', output: { persisted: true }, return: call };
    }
    if (outcome !== 'info' || input.f !== 'txn') return operation;
    const read = putsIn(operation).find((put) => revisions.has(put) && writers.get(put) === operation);
    const revision = read === undefined ? undefined : revisions.get(read);
    if (revision !== undefined) {
      return { ...operation, outcome: 'ok', output: { persisted: true, revision }, return: Infinity };
    }
    const success = input.success.map(anonymous);
    return { ...operation, input: { ...input, success, failure: input.failure.map(anonymous) } };
  });
}

/** Maps each key-value pair that was read to its modRevision. */
function revisionsRead(operations: readonly EtcdOperation[]): ReadonlyMap<string, number> {
  const revisions = new Map<string, number>();
  for (const operation of operations) {
    if (operation.outcome !== 'ok') continue;
    for (const { kv, hasValue } of readsIn(operation)) if (hasValue) revisions.set(pair(kv), kv.modRevision);
  }
  return revisions;
}

/**
 * Maps each key-value pair to the only operation that may have put it, or to null if several operations may
 * have.
 */
function writersOf(operations: readonly EtcdOperation[]): ReadonlyMap<string, EtcdOperation | null> {
  const writers = new Map<string, EtcdOperation | null>();
  for (const operation of operations) {
    if (operation.outcome === 'fail') continue;
    for (const put of putsIn(operation)) {
      writers.set(put, writers.has(put) && writers.get(put) !== operation ? null : operation);
    }
  }
  return writers;
}

function putsIn({ input }: EtcdOperation): readonly string[] {
  if (input.f === 'leaseGrant') return [`lease ${input.lease}`];
  if (input.f !== 'txn') return [];
  return [...input.success, ...input.failure].flatMap((each) => (each.f === 'put' ? pair(each) : []));
}

function pair({ key, value }: { readonly key: string; readonly value: string }): string {
  return `${key.length} ${key}${value}`;
}

/**
 * Moves return times earlier, so that the search has fewer orders to try. If operation A has a lower revision
 * than B, then A took effect before B returned. So A's return time can be lowered to B's. Operations that end
 * up with the same return time are ordered by revision.
 *
 * Only the relative order of times matters. So the result renumbers the calls as 0, 1, 2 and so on, and gives
 * the returns fractional times in between.
 *
 * @param operations sorted by call time.
 */
function endInOrder(operations: readonly EtcdOperation[]): readonly EtcdOperation[] {
  const ranked = operations
    .flatMap((operation, index) => {
      const rank = rankOf(operation);
      return rank === undefined ? [] : { index, rank, end: operation.return };
    })
    .sort((a, b) => b.rank - a.rank);
  const callsBy = (time: number) => countWhile(operations, ({ call }) => call <= time);
  const ends = operations.map((operation) => callsBy(operation.return) - 1);
  let [before, earliest, ahead] = [Infinity, Infinity, Infinity];
  for (const [later, { index, rank, end }] of ranked.entries()) {
    if (rank < before) [before, earliest] = [rank, ahead];
    ahead = Math.min(ahead, end);
    const latest = Math.max(operations[index]?.call ?? 0, Math.min(end, earliest));
    ends[index] = callsBy(latest) - (later + 1) / (ranked.length + 1);
  }
  return operations.map((operation, index) =>
    operation.outcome === 'ok'
      ? { ...operation, call: index, return: ends[index] ?? Infinity }
      : { ...operation, call: index },
  );
}

/**
 * Returns a sort key that orders operations by revision. Within one revision, the write comes before the
 * reads. Returns `undefined` if the operation's revision is unknown.
 */
function rankOf({ input, outcome, output }: EtcdOperation): number | undefined {
  if (outcome !== 'ok' || output?.revision === undefined) return undefined;
  const isWrite = (changesIn(input, output) ?? []).length > 0;
  return 2 * output.revision + (isWrite ? 0 : 1);
}
