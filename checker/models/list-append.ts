/** Append-only lists, one per key. A read returns the whole list. */
import { formatValue } from '../format-value.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import { structuralHash } from '../search/structural-hash.ts';

export type ListValue = string | number;

export type ListAppendInput =
  | { readonly f: 'append'; readonly key: string; readonly value: ListValue }
  | { readonly f: 'read'; readonly key: string };

/** A read returns `{value}`, oldest element first. An append returns `{}`. */
export interface ListAppendOutput {
  readonly value?: readonly ListValue[];
}

/**
 * An immutable linked list, last element first, so that appending copies nothing and lists share their
 * prefixes. The empty list is null.
 */
export interface Appended {
  readonly before: Appended | null;
  readonly value: ListValue;
  readonly length: number;
  /** The hash of all elements in their order. */
  readonly hash: number;
}

export function listAppend(): Model<Appended | null, ListAppendInput, ListAppendOutput> {
  return {
    name: 'list-append',
    knows: ['append', 'read'],
    isValidOutput: (input, output) => input.f !== 'read' || Array.isArray(output.value),
    init: () => null,
    partition: (input) => input.key,
    readOnly: (input) => input.f === 'read',
    foresee,
    step: (state, input, output) => {
      if (input.f === 'append') return append(state, input.value);
      return output === undefined || holds(state, output.value ?? []) ? state : undefined;
    },
    equal: sameList,
    hash: (state) => state?.hash ?? 0,
    describeOperation: (input, output) =>
      input.f === 'append'
        ? `append ${formatValue(input.value)}`
        : `read → ${output === undefined ? '?' : formatValue(output.value)}`,
    describeState: (state) => formatValue(elements(state)),
  };
}

/**
 * Returns a predicate that rejects a list if it disagrees with the longest read. The predicate compares only
 * the list's last element, because each earlier element was compared when it was appended.
 */
function foresee(
  operations: readonly Operation<ListAppendInput, ListAppendOutput>[],
): (state: Appended | null) => boolean {
  let longest: readonly ListValue[] = [];
  for (const { input, outcome, output } of operations) {
    if (input.f !== 'read' || outcome !== 'ok') continue;
    const value = output?.value ?? [];
    if (value.length > longest.length) longest = value;
  }
  return (state) =>
    state === null || state.length > longest.length || state.value === longest[state.length - 1];
}

function append(before: Appended | null, value: ListValue): Appended {
  const hash = (Math.imul(before?.hash ?? 0, 31) + structuralHash(value) + 1) | 0;
  return { before, value, length: (before?.length ?? 0) + 1, hash };
}

/**
 * Compares two lists from the end. Lists in one history mostly share their prefixes, so the loop soon reaches
 * a shared node and stops.
 */
function sameList(a: Appended | null, b: Appended | null): boolean {
  let [left, right] = [a, b];
  while (left !== right) {
    if (left === null || right === null) return false;
    if (left.hash !== right.hash || left.length !== right.length || left.value !== right.value) return false;
    left = left.before;
    right = right.before;
  }
  return true;
}

function holds(state: Appended | null, read: readonly ListValue[]): boolean {
  if ((state?.length ?? 0) !== read.length) return false;
  let index = read.length;
  for (let each = state; each !== null; each = each.before) if (read[--index] !== each.value) return false;
  return true;
}

function elements(state: Appended | null): readonly ListValue[] {
  const found: ListValue[] = [];
  for (let each = state; each !== null; each = each.before) found.push(each.value);
  return found.reverse();
}
