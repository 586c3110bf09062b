/**
 * Checks sets in which each element is added at most once and removed at most once. `contains` operations are
 * supported. Reads of the whole set are supported only in histories without removals.
 */
import type { RegisterValue } from '../blocks/register-view.ts';
import { ValueNumbers } from '../blocks/value-numbers.ts';
import { deadline, type Operation } from '../operation.ts';
import { follows, type KeyOf } from '../validate.ts';
import { ElementTimes } from './element-times.ts';

type Operations<Value> = readonly Operation<
  { readonly f: string; readonly value?: Value },
  { readonly contains?: boolean; readonly value?: readonly Value[] }
>[];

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
  const times = new ElementTimes(operations.length / 3);
  /**
   * The `contains` operations that returned false after their element had been added. Each such operation is
   * stored as three numbers: the element's number, the call time and the return time.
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
    const element = numbers.numberOf(value);
    times.include(element);
    const end = outcome === 'ok' ? operation.return : Infinity;
    if (f === 'add') {
      if (!times.recordAdd(element, call, end)) return undefined;
    } else if (f === 'remove') {
      if (!times.recordRemove(element, call, end)) return undefined;
    } else if (output?.contains === true) times.recordHit(element, call, end);
    else if (output?.contains === false) {
      times.recordMiss(element, call);
      // No second pass is needed to know that the element had been added, because the operations are in call order.
      if (times.wasAddedBefore(element, call)) missed.push(element, call, end);
    } else return undefined;
  }
  // Number 0 stands for null, which is no element.
  for (let element = 1; element < numbers.values.length; element += 1)
    if (!times.settle(element)) return false;
  for (let at = 0; at < missed.length; at += 3)
    if (times.wasPresentThroughout(missed[at] ?? 0, missed[at + 1] ?? 0, missed[at + 2] ?? 0)) return false;
  return true;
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
