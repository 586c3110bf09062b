/**
 * Checks queues, stacks and priority queues with distinct elements in O(n log n), without a search. Time is
 * measured in slots: time slot `n` is the period between the history's nth call and the following call.
 * `checker/docs/containers.md` has the proofs.
 */
import type { RegisterValue } from '../blocks/register-view.ts';
import { ValueNumbers } from '../blocks/value-numbers.ts';
import { formatValue } from '../format-value.ts';
import type { Decision, Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import { follows, type KeyOf } from '../validate.ts';
import { latestLeaving } from './leaving-times.ts';
import type { Peek, Placement, Rules, Lifetimes } from './lifetimes.ts';

/** An insertion, a removal or a peek. */
interface ContainerInput {
  readonly f: string;
  readonly key: string;
  readonly value?: RegisterValue;
}

export type ContainerOperation = Operation<ContainerInput, { readonly value?: RegisterValue }>;

/** Returns the model fields that the queue, stack and priority queue models share. */
export function containerModel(rules: Rules) {
  return {
    isValidOutput: (input, output) => input.f === rules.put || output.value !== undefined,
    init: () => [],
    partition: (input) => input.key,
    decideAtOnce: (operations, keyOf) => decideContainer(rules, operations, keyOf),
    decide: (operations) => decideContainer(rules, operations),
    describeOperation: ({ f, value }, output) =>
      f === rules.put
        ? `${f} ${formatValue(value)}`
        : `${f} → ${output === undefined ? '?' : formatValue(output.value)}`,
  } satisfies Partial<Model<never[], ContainerInput, { readonly value?: RegisterValue }>>;
}

/**
 * Decides whether the history of a queue, stack or priority queue is linearizable, without a search.
 * @param keyOf returns an operation's key. If given, this function also checks that the operations are valid,
 * are in order, and all have the same key.
 * @returns undefined if a search is needed. That happens if elements repeat, or if an operation is invalid or
 * unsupported. It also happens if a removal got no response, and the verdict depends on which element that
 * removal took.
 */
function decideContainer(rules: Rules, operations: readonly ContainerOperation[], keyOf?: KeyOf): Decision {
  const { put, take, peek } = rules;
  const count = operations.length;
  const never = count + 1;
  // Element number 0 is reserved for null, which is the response when the queue or stack is empty.
  const numbers = new ValueNumbers(null, count);
  /** The call and return time of each operation, in call order. The first operation has index 1. */
  const [calls, ends] = [new Float64Array(never), new Float64Array(never)];
  /**
   * For each element, the operation that inserted it (`putBy`) and the operation that removed it (`takenBy`).
   * Operations are numbered from 1 in call order, and 0 means that there is no such operation.
   */
  const [putBy, takenBy] = [new Int32Array(never), new Int32Array(never)];
  const [empties, unknown, peekPairs]: [number[], number[], number[]] = [[], [], []];
  let [slot, isPossible] = [0, true];
  let before: ContainerOperation | undefined;
  for (const operation of operations) {
    if (keyOf !== undefined && !follows(operation, before, keyOf)) return undefined;
    before = operation;
    const { input, output, outcome } = operation;
    calls[++slot] = operation.call;
    ends[slot] = outcome === 'ok' ? Math.min(operation.return, Number.MAX_VALUE) : Infinity;
    const isPeek = input.f !== put && input.f !== take;
    if (isPeek && input.f !== peek && (keyOf !== undefined || outcome === 'ok')) return undefined;
    if (outcome === 'fail' || (isPeek && outcome === 'info')) continue;
    if (input.f === put) {
      const element = numbers.numberOf(input.value ?? null);
      if (element === 0 || putBy[element] !== 0) return undefined;
      putBy[element] = slot;
    } else if (outcome === 'info') unknown.push(slot);
    else if (output?.value === undefined) return undefined;
    else {
      const element = numbers.numberOf(output.value);
      if (element === 0) empties.push(slot);
      else if (isPeek) peekPairs.push(element, slot);
      else if (takenBy[element] === 0) takenBy[element] = slot;
      else isPossible = false;
    }
  }
  const elements = numbers.values.length - 1;
  const field = () => new Int32Array(elements + empties.length);
  const [inAfter, inBefore, outAfter, outBefore, taken] = [field(), field(), field(), field(), field()];
  for (let at = 0; at < elements; at++) {
    const [into = 0, out = 0] = [putBy[at + 1], takenBy[at + 1]];
    const last = out === 0 ? never : lastSlot(out, calls, ends);
    // The history is illegal if the element was never inserted, or was removed before its insertion.
    if (into === 0 || last < into) isPossible = false;
    inAfter[at] = into;
    inBefore[at] = Math.min(lastSlot(into, calls, ends), last);
    outAfter[at] = out === 0 ? never : Math.max(into, out);
    outBefore[at] = last;
    taken[at] = out;
  }
  const peeks = new Map<number, Peek[]>();
  for (let each = 0; each < peekPairs.length; each += 2) {
    const [at, call] = [(peekPairs[each] ?? 0) - 1, peekPairs[each + 1] ?? 0];
    const last = lastSlot(call, calls, ends);
    const its = peeks.get(at) ?? [];
    its.push({ call, last });
    peeks.set(at, its);
    inBefore[at] = Math.min(inBefore[at] ?? 0, last);
    outAfter[at] = Math.max(outAfter[at] ?? 0, call);
    // The history is illegal if a peek saw the element before its insertion or after its removal.
    if (last < (inAfter[at] ?? 0) || call > (outBefore[at] ?? 0)) isPossible = false;
  }
  if (!isPossible) return false;
  if (peeks.size > 0 && unknown.length > 0) return undefined;
  for (const [nth, slot] of empties.entries()) {
    const at = elements + nth;
    outAfter[at] = taken[at] = slot;
    outBefore[at] = lastSlot(slot, calls, ends);
  }
  const values = numbers.values.slice(1);
  const all = { inAfter, inBefore, outAfter, outBefore, takenBy: taken, peeks, elements, values, never };
  const explain = (lifetimes: Lifetimes) => {
    const placed = rules.place(lifetimes);
    return (
      placed !== undefined &&
      (() => inOrder(placed, lifetimes, rules).map((its) => operations[its - 1]?.id ?? its))
    );
  };
  return unknown.length === 0 ? explain(all) : assignPendingRemovals(all, unknown, rules, explain);
}

/**
 * Returns the time slot in which an operation returns. Slot `n` lasts from the history's nth call to the
 * following call. The search moves forward in doubling steps, since most operations return soon after their
 * call.
 * @param slot the time slot in which the operation was called
 */
function lastSlot(slot: number, calls: Float64Array, ends: Float64Array): number {
  const end = ends[slot] ?? 0;
  if (end === Infinity) return calls.length;
  let [last, step] = [slot, 1];
  for (; (calls[last + step] ?? Infinity) <= end; step *= 2) last += step;
  for (; step > 0; step >>= 1) if ((calls[last + step] ?? Infinity) <= end) last += step;
  return last;
}

/**
 * Decides a history in which some removals got no response, and so may have removed any element. For example,
 * if A was enqueued before B and only B was seen to be dequeued, then such a removal must have taken A.
 * Elements like A are matched to those removals: the element that must be gone first gets the removal that
 * was called first.
 */
function assignPendingRemovals(
  lifetimes: Lifetimes,
  unknown: readonly number[],
  rules: Rules,
  explain: (lifetimes: Lifetimes) => Decision,
): Decision {
  const { inAfter, elements, never } = lifetimes;
  const latest = latestLeaving(lifetimes, rules);
  const leaving = [...latest.keys()]
    .filter((at) => lifetimes.outAfter[at] === never && (latest[at] ?? never) < never)
    .sort((a, b) => (latest[a] ?? 0) - (latest[b] ?? 0));
  const [outAfter, takenBy] = [lifetimes.outAfter.slice(), lifetimes.takenBy.slice()];
  for (const [nth, at] of leaving.entries()) {
    const slot = unknown[nth];
    if (slot === undefined || slot > (latest[at] ?? 0)) return false;
    outAfter[at] = Math.max(inAfter[at] ?? 0, slot);
    takenBy[at] = slot;
  }
  const order = explain({ ...lifetimes, outAfter, takenBy });
  if (order !== false) return order;
  // This matching of elements to removals is not linearizable, but another matching might be. So check again
  // with a looser rule: any number of elements may disappear after the first call of a removal without a
  // response. Report a violation only if that check fails too.
  const freed = lifetimes.outAfter.map((slot, at) =>
    slot < never || at >= elements ? slot : Math.max(inAfter[at] ?? 0, unknown[0] ?? 0),
  );
  return explain({ ...lifetimes, outAfter: freed }) === false ? false : undefined;
}

/**
 * Returns the linearization as operation numbers, which count from 1 in call order. Operations are sorted by
 * the time slot (the period between two consecutive calls) in which they take effect. Within one slot, the
 * order is:
 * 1. Removals of elements that were inserted in an earlier slot.
 * 2. Operations on elements that are both inserted and removed in this slot.
 * 3. Insertions of elements that are removed in a later slot.
 */
function inOrder(
  { begins, ends, ranks, peekSlots }: Placement,
  { inAfter, takenBy, peeks, elements }: Lifetimes,
  { isLastFirst }: Rules,
): readonly number[] {
  const [out, through, into] = [0, 1, 2];
  const steps: (readonly [slot: number, phase: number, rank: number, call: number])[] = [];
  for (const [at, end] of ends.entries()) {
    const [begin = 0, rank = 0, put = 0, taken = 0] = [begins[at], ranks[at], inAfter[at], takenBy[at]];
    const isThrough = begin === end;
    if (at < elements) steps.push([begin, isThrough ? through : into, isThrough ? at : rank, put]);
    for (const [nth, { call }] of (peeks.get(at) ?? []).entries()) {
      const slot = peekSlots?.get(at)?.[nth] ?? end;
      // A peek must take effect while its element is on top of the stack. If the element is pushed in the
      // same time slot, the peek comes right after that push. Otherwise it comes after the pops that uncover
      // the element.
      if (isThrough) steps.push([slot, through, at, call]);
      else steps.push(slot === begin ? [slot, into, rank + 0.5, call] : [slot, out, -rank - 0.5, call]);
    }
    const rankOut = isLastFirst ? -rank : rank;
    if (taken > 0) steps.push([end, isThrough ? through : out, isThrough ? at : rankOut, taken]);
  }
  return steps.sort((a, b) => a[0] - b[0] || a[1] - b[1] || a[2] - b[2]).map(([, , , call]) => call);
}
