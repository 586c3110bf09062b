/**
 * Indexes a history for the search: its returns in order, and the operations that are open at each return.
 */
import type { Operation } from '../operation.ts';
import type { Machine } from './machine.ts';
import { mostSmallSlots } from './slot-sets.ts';

/** The order in which open operations are tried: by call time, or by return time (deadline). */
export type Order = 'calls' | 'deadlines';

/** An operation whose outcome is unknown. It may or may not have changed the state. */
export interface Unknown {
  readonly operation: number;
  /**
   * Identifies the group of interchangeable operations that this one belongs to, numbered from 0. Operations
   * in one group have the same effect.
   */
  readonly classId: number;
  /**
   * When this operation was called, given as the index in `Timeline.ends` of the first return at or after the
   * call.
   */
  readonly from: number;
  /** The next operation with the same `classId`, in call order. */
  next: Unknown | undefined;
}

/**
 * Lists the moments at which operations return, and the operations that are open at each of these moments. An
 * operation is identified by its index in the history.
 */
export interface Timeline {
  /** The `ok` operations, sorted by return time. */
  readonly ends: readonly number[];
  /**
   * For each return, the operations that are open at that time, in the order in which the search tries them.
   * The list for `ends[r]` is `open.slice(openFrom[r], openFrom[r + 1])`.
   */
  readonly open: readonly number[];
  readonly openFrom: Int32Array;
  /**
   * For each operation, its position in the search's bit sets of open operations. Concurrent operations have
   * different positions. Once an operation has returned, its position is reused. `slots` is the number of
   * positions.
   */
  readonly slot: Int32Array;
  readonly slots: number;
  /** For each operation, 1 if it never changes the state, and otherwise 0. */
  readonly readOnly: Uint8Array;
  /**
   * For each return in `ends`, the reads that are open at that time, as a bit set. Read `i` has bit
   * `slot[i]`. All entries are 0 if more than 32 bits would be needed.
   */
  readonly openReads: Int32Array;
  /**
   * The operations with an unknown outcome, in call order. If several have the same effect, only the first is
   * listed, and its `next` field links to the others.
   */
  readonly unknown: readonly Unknown[];
}

/**
 * @param operations the operations on one key, sorted by call time. Failed operations are skipped.
 * @param order the order in which open operations are tried.
 */
export function buildTimeline(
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
  /**
   * The currently open operations, in the order in which the search tries them. The variable `ending` below
   * holds the one that returns first.
   */
  const active: number[] = [];
  const endOf = new Float64Array(operations.length);
  let ending = 0;
  let firstEnd = Infinity;

  for (let index = 0; index <= operations.length; index++) {
    const operation = operations[index];
    if (operation?.outcome === 'fail') continue;
    while (operation === undefined ? active.length > 0 : firstEnd < operation.call) {
      const ownSlot = slot[ending] ?? 0;
      freeSlots.push(ownSlot);
      openReads[ends.push(ending) - 1] = reading;
      reading &= ~(1 << ownSlot);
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
      const ownSlot = freeSlots.pop() ?? slots++;
      slot[index] = ownSlot;
      if (isReadOnly) {
        readOnly[index] = 1;
        reading |= 1 << ownSlot;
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
      // The operation is a write with an unknown outcome. Reads with an unknown outcome affect nothing, and
      // are skipped.
      const found = machine.classOf(index);
      const last = lastOfClass.get(found);
      const classId = last?.classId ?? unknown.length;
      const pending: Unknown = { operation: index, classId, from: ends.length, next: undefined };
      if (last === undefined) unknown.push(pending);
      else last.next = pending;
      lastOfClass.set(found, pending);
    }
  }
  if (slots > mostSmallSlots) openReads.fill(0);
  return { ends, open, openFrom, slot, slots, readOnly, openReads, unknown };
}
