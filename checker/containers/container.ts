/**
 * Decides queues, stacks and priority queues whose elements are all different, in the time that it takes to sort
 * them. `checker/docs/containers.md` has the proofs.
 */
import type { RegisterValue } from '../blocks/register-view.ts';
import { ValueNumbers } from '../blocks/value-numbers.ts';
import { inWords } from '../in-words.ts';
import type { Decision, Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import { follows, type KeyOf } from '../validate.ts';
import { latestLeaving } from './leaving-times.ts';
import type { Look, Placement, Rules, Stays } from './stay.ts';

/** Puts an element in, takes one out, or looks. */
interface ContainerInput {
  readonly f: string;
  readonly key: string;
  readonly value?: RegisterValue;
}

export type ContainerOperation = Operation<ContainerInput, { readonly value?: RegisterValue }>;

/** The fields that the models of all containers share. */
export function containerModel(rules: Rules) {
  return {
    isAnswer: (input, output) => input.f === rules.put || output.value !== undefined,
    init: () => [],
    partition: (input) => input.key,
    decideAtOnce: (operations, keyOf) => decideContainer(rules, operations, keyOf),
    decide: (operations) => decideContainer(rules, operations),
    describeOperation: ({ f, value }, output) =>
      f === rules.put
        ? `${f} ${inWords(value)}`
        : `${f} → ${output === undefined ? '?' : inWords(output.value)}`,
  } satisfies Partial<Model<never[], ContainerInput, { readonly value?: RegisterValue }>>;
}

/**
 * @param keyOf if nobody has validated the operations, nor split them by key.
 * @returns undefined if elements repeat, somebody looked without taking, the verdict depends on the elements that
 * operations of unknown outcome took out, or an operation is not as it should be.
 */
function decideContainer(rules: Rules, operations: readonly ContainerOperation[], keyOf?: KeyOf): Decision {
  const { put, take, look } = rules;
  const count = operations.length;
  const never = count + 1;
  // Number 0 is none of the elements.
  const numbers = new ValueNumbers(null, count);
  /** By slot. */
  const [calls, ends] = [new Float64Array(never), new Float64Array(never)];
  /** By element, the slots of the calls that put it in and took it out. */
  const [putBy, takenBy] = [new Int32Array(never), new Int32Array(never)];
  const [empties, unknown, looking]: [number[], number[], number[]] = [[], [], []];
  let [slot, isPossible] = [0, true];
  let before: ContainerOperation | undefined;
  for (const operation of operations) {
    if (keyOf !== undefined && !follows(operation, before, keyOf)) return undefined;
    before = operation;
    const { input, output, outcome } = operation;
    calls[++slot] = operation.call;
    ends[slot] = outcome === 'ok' ? Math.min(operation.return, Number.MAX_VALUE) : Infinity;
    const isLook = input.f !== put && input.f !== take;
    if (isLook && input.f !== look && (keyOf !== undefined || outcome === 'ok')) return undefined;
    if (outcome === 'fail' || (isLook && outcome === 'info')) continue;
    if (input.f === put) {
      const element = numbers.numberOf(input.value ?? null);
      if (element === 0 || putBy[element] !== 0) return undefined;
      putBy[element] = slot;
    } else if (outcome === 'info') unknown.push(slot);
    else if (output?.value === undefined) return undefined;
    else {
      const element = numbers.numberOf(output.value);
      if (element === 0) empties.push(slot);
      else if (isLook) looking.push(element, slot);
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
    // Never put in, or out before it was in.
    if (into === 0 || last < into) isPossible = false;
    inAfter[at] = into;
    inBefore[at] = Math.min(lastSlot(into, calls, ends), last);
    outAfter[at] = out === 0 ? never : Math.max(into, out);
    outBefore[at] = last;
    taken[at] = out;
  }
  const looks = new Map<number, Look[]>();
  for (let each = 0; each < looking.length; each += 2) {
    const [at, call] = [(looking[each] ?? 0) - 1, looking[each + 1] ?? 0];
    const last = lastSlot(call, calls, ends);
    const its = looks.get(at) ?? [];
    its.push({ call, last });
    looks.set(at, its);
    inBefore[at] = Math.min(inBefore[at] ?? 0, last);
    outAfter[at] = Math.max(outAfter[at] ?? 0, call);
    // Seen before it was in, or after it was out.
    if (last < (inAfter[at] ?? 0) || call > (outBefore[at] ?? 0)) isPossible = false;
  }
  if (!isPossible) return false;
  if (looks.size > 0 && unknown.length > 0) return undefined;
  for (const [nth, slot] of empties.entries()) {
    const at = elements + nth;
    outAfter[at] = taken[at] = slot;
    outBefore[at] = lastSlot(slot, calls, ends);
  }
  const values = numbers.values.slice(1);
  const all = { inAfter, inBefore, outAfter, outBefore, takenBy: taken, looks, elements, values, never };
  const explain = (stays: Stays) => {
    const placed = rules.place(stays);
    return (
      placed !== undefined &&
      (() => inOrder(placed, stays, rules).map((its) => operations[its - 1]?.id ?? its))
    );
  };
  return unknown.length === 0 ? explain(all) : dealOut(all, unknown, rules, explain);
}

/** The last slot in which an operation can have taken effect. Most end soon after their call, so it is looked for there first. */
function lastSlot(slot: number, calls: Float64Array, ends: Float64Array): number {
  const end = ends[slot] ?? 0;
  if (end === Infinity) return calls.length;
  let [last, step] = [slot, 1];
  for (; (calls[last + step] ?? Infinity) <= end; step *= 2) last += step;
  for (; step > 0; step >>= 1) if ((calls[last + step] ?? Infinity) <= end) last += step;
  return last;
}

/** Gives the elements that must have left to the operations that may have taken them, by the slots of their calls. */
function dealOut(
  stays: Stays,
  unknown: readonly number[],
  rules: Rules,
  explain: (stays: Stays) => Decision,
): Decision {
  const { inAfter, elements, never } = stays;
  const latest = latestLeaving(stays, rules);
  const leaving = [...latest.keys()]
    .filter((at) => stays.outAfter[at] === never && (latest[at] ?? never) < never)
    .sort((a, b) => (latest[a] ?? 0) - (latest[b] ?? 0));
  const [outAfter, takenBy] = [stays.outAfter.slice(), stays.takenBy.slice()];
  for (const [nth, at] of leaving.entries()) {
    const slot = unknown[nth];
    if (slot === undefined || slot > (latest[at] ?? 0)) return false;
    outAfter[at] = Math.max(inAfter[at] ?? 0, slot);
    takenBy[at] = slot;
  }
  const order = explain({ ...stays, outAfter, takenBy });
  if (order !== false) return order;
  // Not even if each element that stayed could have been taken by the first one?
  const freed = stays.outAfter.map((slot, at) =>
    slot < never || at >= elements ? slot : Math.max(inAfter[at] ?? 0, unknown[0] ?? 0),
  );
  return explain({ ...stays, outAfter: freed }) === false ? false : undefined;
}

/**
 * The slots of the calls, in order. In each slot first those elements come out that were inside, then others go in and
 * out at once, and then those go in that stay.
 */
function inOrder(
  { begins, ends, ranks, lookSlots }: Placement,
  { inAfter, takenBy, looks, elements }: Stays,
  { isLastFirst }: Rules,
): readonly number[] {
  const [out, through, into] = [0, 1, 2];
  const steps: (readonly [slot: number, phase: number, rank: number, call: number])[] = [];
  for (const [at, end] of ends.entries()) {
    const [begin = 0, rank = 0, put = 0, taken = 0] = [begins[at], ranks[at], inAfter[at], takenBy[at]];
    const isThrough = begin === end;
    if (at < elements) steps.push([begin, isThrough ? through : into, isThrough ? at : rank, put]);
    for (const [nth, { call }] of (looks.get(at) ?? []).entries()) {
      const slot = lookSlots?.get(at)?.[nth] ?? end;
      // It is seen when all above it have come out, or when nothing has gone in above it yet.
      if (isThrough) steps.push([slot, through, at, call]);
      else steps.push(slot === begin ? [slot, into, rank + 0.5, call] : [slot, out, -rank - 0.5, call]);
    }
    const rankOut = isLastFirst ? -rank : rank;
    if (taken > 0) steps.push([end, isThrough ? through : out, isThrough ? at : rankOut, taken]);
  }
  return steps.sort((a, b) => a[0] - b[0] || a[1] - b[1] || a[2] - b[2]).map(([, , , call]) => call);
}
