/**
 * Revisions order all writes, and every answer names one. So most requests have their place in the order
 * before the search. Often this is true even of a request without an answer, because a later read shows the
 * value that it put.
 */
import { countWhile } from '../../count-while.ts';
import type { EtcdAction } from './requests.ts';
import { changesIn, type EtcdOperation, readsIn } from './reads-and-changes.ts';

/** The same operations, with less left open. */
export function settle(operations: readonly EtcdOperation[]): readonly EtcdOperation[] {
  return endInOrder(learn(operations));
}

/**
 * A transaction without an answer took effect if somebody read a value that only it puts, at the revision
 * that the read shows. Values that nobody read cannot be told apart, so unanswered puts of them to one key
 * are made the same.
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

/** By key and value, the revision at which somebody read that it was put. */
function revisionsRead(operations: readonly EtcdOperation[]): ReadonlyMap<string, number> {
  const revisions = new Map<string, number>();
  for (const operation of operations) {
    if (operation.outcome !== 'ok') continue;
    for (const { kv, hasValue } of readsIn(operation)) if (hasValue) revisions.set(pair(kv), kv.modRevision);
  }
  return revisions;
}

/** By key and value, the operation that may have put it; null if there are several. */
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
 * An operation at one revision takes effect before all at later ones, so at the latest when the first of them
 * ends. Those that would then end together end in the order of their revisions, so that the search finds each
 * in its place. Only the order of calls and ends counts: calls are numbered, and ends lie between them.
 *
 * @param operations by call.
 */
function endInOrder(operations: readonly EtcdOperation[]): readonly EtcdOperation[] {
  const ranked = operations
    .flatMap((operation, place) => {
      const rank = rankOf(operation);
      return rank === undefined ? [] : { place, rank, end: operation.return };
    })
    .sort((a, b) => b.rank - a.rank);
  const callsBy = (time: number) => countWhile(operations, ({ call }) => call <= time);
  const ends = operations.map((operation) => callsBy(operation.return) - 1);
  let [before, earliest, ahead] = [Infinity, Infinity, Infinity];
  for (const [later, { place, rank, end }] of ranked.entries()) {
    if (rank < before) [before, earliest] = [rank, ahead];
    ahead = Math.min(ahead, end);
    const latest = Math.max(operations[place]?.call ?? 0, Math.min(end, earliest));
    ends[place] = callsBy(latest) - (later + 1) / (ranked.length + 1);
  }
  return operations.map((operation, place) =>
    operation.outcome === 'ok'
      ? { ...operation, call: place, return: ends[place] ?? Infinity }
      : { ...operation, call: place },
  );
}

/** By revision, and at each the write first that made it; `undefined` if no answer names one. */
function rankOf({ input, outcome, output }: EtcdOperation): number | undefined {
  if (outcome !== 'ok' || output?.revision === undefined) return undefined;
  const isWrite = (changesIn(input, output) ?? []).length > 0;
  return 2 * output.revision + (isWrite ? 0 : 1);
}
