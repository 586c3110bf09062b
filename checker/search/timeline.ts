/** Lays a history out for the search: its returns in order, and the operations that are open at each. */
import type { Operation } from '../operation.ts';
import type { Machine } from './machine.ts';
import { mostSmallSlots } from './slot-sets.ts';

/** By call, or by return: a deadline is the last moment at which an operation can have taken effect. */
export type Order = 'calls' | 'deadlines';

/** An operation of unknown outcome that may have changed the state. */
export interface Unknown {
  readonly operation: number;
  /**
   * Those of one class have the same effect: any may stand for any other that was called before. Classes count
   * from 0.
   */
  readonly itsClass: number;
  /** The first return at which it can have taken effect. */
  readonly from: number;
  /** The next of its class, by call. */
  next: Unknown | undefined;
}

/** Operations are known by their indices. */
export interface Timeline {
  /** The answered operations, by return. */
  readonly ends: readonly number[];
  /** Those open at return `r`, in the order in which they are tried: `open[openFrom[r]..openFrom[r + 1]]`. */
  readonly open: readonly number[];
  readonly openFrom: Int32Array;
  /** For each operation its place in sets of open ones. Two that are open at once never share one. */
  readonly slot: Int32Array;
  readonly slots: number;
  /** For each operation 1 if it never changes the state. */
  readonly readOnly: Uint8Array;
  /** For each return, as bits, the slots of open reads; 0 if there are too many slots for bits. */
  readonly openReads: Int32Array;
  /** The first of each class, by call. */
  readonly unknown: readonly Unknown[];
}

/**
 * @param operations of one partition, by call. Refused ones are left out.
 * @param order in which open operations are to be tried.
 */
export function layOut(
  operations: readonly Operation[],
  machine: Pick<Machine<unknown>, 'isReadOnly' | 'classOf'>,
  order: Order,
): Timeline {
  const ends: number[] = [];
  const open: number[] = [];
  const openFrom = new Int32Array(operations.length + 1);
  const openReads = new Int32Array(operations.length + 1);
  const slot = new Int32Array(operations.length);
  const readOnly = new Uint8Array(operations.length);
  const unknown: Unknown[] = [];
  const lastOfClass = new Map<unknown, Unknown>();
  const freeSlots: number[] = [];
  let slots = 0;
  let reading = 0;
  /** The open operations in that order, when they end, and which of them does so first. */
  const active: number[] = [];
  const endOf = new Float64Array(operations.length);
  let ending = 0;
  let firstEnd = Infinity;

  for (let index = 0; index <= operations.length; index++) {
    const operation = operations[index];
    if (operation?.outcome === 'fail') continue;
    while (operation === undefined ? active.length > 0 : firstEnd < operation.call) {
      const itsSlot = slot[ending] ?? 0;
      freeSlots.push(itsSlot);
      openReads[ends.push(ending) - 1] = reading;
      reading &= ~(1 << itsSlot);
      const left = ending;
      firstEnd = Infinity;
      let kept = 0;
      for (const each of active) {
        open.push(each);
        if (each === left) continue;
        const end = endOf[each] ?? 0;
        if (kept === 0 || end < firstEnd) {
          ending = each;
          firstEnd = end;
        }
        active[kept++] = each;
      }
      active.pop();
      openFrom[ends.length] = open.length;
    }
    if (operation === undefined) break;
    const isReadOnly = machine.isReadOnly(index);
    if (operation.outcome === 'ok') {
      const itsSlot = freeSlots.pop() ?? slots++;
      slot[index] = itsSlot;
      if (isReadOnly) {
        readOnly[index] = 1;
        reading |= 1 << itsSlot;
      }
      endOf[index] = operation.return;
      if (active.length === 0 || operation.return < firstEnd) {
        ending = index;
        firstEnd = operation.return;
      }
      let place = active.length;
      if (order === 'deadlines') {
        for (; place > 0; place--) {
          const other = active[place - 1] ?? 0;
          if ((endOf[other] ?? 0) <= operation.return) break;
          active[place] = other;
        }
      }
      active[place] = index;
    } else if (!isReadOnly) {
      // An unknown operation that changes nothing is never needed.
      const found = machine.classOf(index);
      const last = lastOfClass.get(found);
      const itsClass = last?.itsClass ?? unknown.length;
      const its: Unknown = { operation: index, itsClass, from: ends.length, next: undefined };
      if (last === undefined) unknown.push(its);
      else last.next = its;
      lastOfClass.set(found, its);
    }
  }
  if (slots > mostSmallSlots) openReads.fill(0);
  return { ends, open, openFrom, slot, slots, readOnly, openReads, unknown };
}
