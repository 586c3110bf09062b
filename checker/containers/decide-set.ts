/**
 * Checks sets in which each element is added at most once and removed at most once. `contains` operations are
 * supported. Reads of the whole set are supported only in histories without removals.
 */
import type { RegisterValue } from '../blocks/register-view.ts';
import { ValueNumbers } from '../blocks/value-numbers.ts';
import { deadline, type Operation } from '../operation.ts';
import { follows, type KeyOf } from '../validate.ts';

type Operations<Value> = readonly Operation<
  { readonly f: string; readonly value?: Value },
  { readonly contains?: boolean; readonly value?: readonly Value[] }
>[];

/**
 * The number of timestamps per set element. The next line names their offsets. All elements share one array,
 * since millions of small objects would burden the garbage collector. A timestamp that tracks a minimum is
 * stored negated, so that all timestamps can start at -Infinity and be updated with `Math.max`.
 */
const width = 6;
const [adding, firstIn, removing, removed, lastSeen, lastMissed] = [0, 1, 2, 3, 4, 5];
const never = -Infinity;

/**
 * Returns whether the history of a set is linearizable, without a search.
 * @param keyOf returns an operation's key. If given, this function also checks that the operations are valid,
 * are in order, and all have the same key.
 * @returns undefined if a search is needed, or an operation is invalid.
 */
export function decideSet<Value extends RegisterValue>(
  operations: Operations<Value>,
  keyOf?: KeyOf,
): boolean | undefined {
  const numbers = new ValueNumbers(null, operations.length);
  let times = new Float64Array(width * (2 + operations.length / 3)).fill(never);
  /**
   * The `contains` operations that returned false after their element had been added. Each such operation is
   * stored as three numbers: the element's offset in `times`, the call time and the return time.
   */
  const missed: number[] = [];
  let before: (typeof operations)[number] | undefined;
  for (const operation of operations) {
    if (keyOf !== undefined && !follows(operation, before, keyOf)) return undefined;
    before = operation;
    const { input, output, outcome, call } = operation;
    const { f, value = null } = input;
    if (f === 'read' && outcome !== 'ok') continue;
    if (f === 'read') return keyOf === undefined ? decideGrowing(operations) : undefined;
    if (f !== 'contains' && f !== 'add' && f !== 'remove') return undefined;
    if (outcome === 'fail' || (outcome === 'info' && f === 'contains')) continue;
    const at = width * numbers.numberOf(value);
    if (at + width > times.length) {
      const longer = new Float64Array(2 * times.length).fill(never);
      longer.set(times);
      times = longer;
    }
    const end = outcome === 'ok' ? operation.return : Infinity;
    if (f === 'contains') {
      if (output?.contains === true) {
        times[at + firstIn] = Math.max(times[at + firstIn] ?? 0, -end);
        times[at + lastSeen] = call;
      } else if (output?.contains === false) {
        times[at + lastMissed] = call;
        // Remember this `contains` if it was called when the element had certainly been added. No second pass
        // is needed to know that, because the loop visits the operations in call order.
        if (-(times[at + firstIn] ?? 0) < call) missed.push(at, call, end);
      } else return undefined;
    } else if (f === 'add') {
      if (times[at + adding] !== never) return undefined;
      times[at + adding] = -call;
      times[at + firstIn] = Math.max(times[at + firstIn] ?? 0, -end);
    } else {
      if (times[at + removing] !== never) return undefined;
      times[at + removing] = call;
      times[at + removed] = end;
    }
  }
  const used = width * numbers.values.length;
  for (let at = width; at < used; at += width) if (!settle(times, at)) return false;
  for (let each = 0; each < missed.length; each += 3) {
    const [at = 0, call = 0, end = 0] = [missed[each], missed[each + 1], missed[each + 2]];
    if (call > -(times[at + firstIn] ?? 0) && end < (times[at + lastSeen] ?? 0)) return false;
  }
  return true;
}

/**
 * Chooses the times at which the element at offset `at` was added and removed. It picks the latest possible
 * addition and the earliest possible removal. The element is then absent for as long as possible, which best
 * explains any `contains` that returned false. Stores the removal time in the `lastSeen` field.
 * @returns false if no choice of times fits the history.
 */
function settle(times: Float64Array, at: number): boolean {
  const [added, seen] = [times[at + adding] ?? 0, times[at + lastSeen] ?? 0];
  const latestIn = -(times[at + firstIn] ?? 0);
  if (latestIn === Infinity && seen === never) return true;
  if (added === never || latestIn < -added) return false;
  const [called, gone] = [times[at + removing] ?? 0, times[at + removed] ?? 0];
  // The element can stay in the set forever in two cases: its removal got no response, or its removal could
  // have taken effect before its addition.
  const mayStay = called <= latestIn || gone === Infinity;
  if (mayStay && (times[at + lastMissed] ?? 0) <= latestIn) return true;
  if (called === never) return false;
  const earliestOut = Math.max(seen, called);
  times[at + lastSeen] = earliestOut;
  return gone >= Math.max(earliestOut, -added);
}

/**
 * Checks a set without removals, which can only grow. The reads are sorted by size. Each read must then
 * contain all elements of the previous read, and any new elements must have been added between the two reads.
 */
function decideGrowing<Value>(operations: Operations<Value>): boolean | undefined {
  const additions = new Map<Value | undefined, Operation>();
  const reads: { readonly found: ReadonlySet<Value>; readonly operation: Operation }[] = [];
  for (const operation of operations) {
    const { input, output, outcome } = operation;
    if (outcome === 'fail' || (outcome === 'info' && input.f === 'read')) continue;
    if (input.f === 'read') {
      const found = new Set(output?.value);
      if (found.size !== output?.value?.length) return false;
      reads.push({ found, operation });
    } else if (input.f === 'add' && !additions.has(input.value)) additions.set(input.value, operation);
    else return undefined;
  }
  const distinctValues = new Set<Value | undefined>();
  let latestCall = -Infinity;
  /** Appends these operations to the linearization, and returns whether that respects real time. */
  const follow = (operations: readonly Operation[]) => {
    const can = operations.every((operation) => deadline(operation) >= latestCall);
    for (const { call } of operations) latestCall = Math.max(latestCall, call);
    return can;
  };
  for (const { found, operation } of reads.toSorted((a, b) => a.found.size - b.found.size)) {
    const fresh = [...found].filter((value) => !distinctValues.has(value));
    if (found.size - fresh.length < distinctValues.size) return false;
    const added: Operation[] = [];
    for (const value of fresh) {
      distinctValues.add(value);
      const add = additions.get(value);
      if (add === undefined) return false;
      added.push(add);
    }
    if (!follow(added) || !follow([operation])) return false;
  }
  return [...additions].every(([value, add]) => distinctValues.has(value) || deadline(add) >= latestCall);
}
