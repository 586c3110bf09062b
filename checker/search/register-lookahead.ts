/**
 * Prunes the search of a register, using which values the remaining operations observe. `docs/search.md` has
 * the proofs.
 */
import { type Actions, at, initialValue, none, outcomeNumbers, timeAt } from '../blocks/actions.ts';
import type { Lookahead } from './lookahead.ts';
import { type PendingList, pendingListOf } from './pending-list.ts';
import type { Timeline, Unknown } from './timeline.ts';

/** Stands for the writer of a value that can enter the register more than once. */
const several = -2;

/** All times are indices into `Timeline.ends`. */
export class RegisterLookahead implements Lookahead<number> {
  reliedOn = none;
  readonly #actions: Actions;
  /** For each value, the operations with an unknown outcome that write it, in call order. */
  readonly #unknownWriters: (Unknown[] | undefined)[];
  /** For each value, the last return of an operation whose response can depend on it, or `none`. */
  readonly #lastUse: Int32Array;
  /** For each value that is written only once, the last call of a read of it, or `none`. */
  readonly #lastRead: Int32Array;
  /** For each value that is written only once, the compare-and-set that must replace it, or `none`. */
  readonly #replacedBy: Int32Array;
  /** For each value, the last call of an operation that proves that the value was written, or `none`. */
  readonly #lastWitness: Int32Array;
  /** Marks the values that the current call of `select` has found to be wanted. */
  readonly #wantedIn: Int32Array;
  #selection = 0;

  constructor(actions: Actions, timeline: Timeline) {
    const { valueCount, leaves } = actions;
    const table = new Int32Array(5 * valueCount).fill(none);
    const column = (index: number) => table.subarray(index * valueCount, (index + 1) * valueCount);
    this.#actions = actions;
    this.#lastUse = column(0);
    this.#lastRead = column(1);
    this.#replacedBy = column(2);
    this.#lastWitness = column(3);
    this.#wantedIn = column(4);
    this.#unknownWriters = new Array<Unknown[] | undefined>(valueCount);
    for (const each of timeline.unknown) (this.#unknownWriters[at(leaves, each.operation)] ??= []).push(each);
    if (timeline.unknown.length > 0) this.#findLastUses(timeline);
    this.#findObservers(timeline);
  }

  allows(value: number, operation: number, front: number): boolean {
    const swap = at(this.#replacedBy, value);
    if (at(this.#lastRead, value) <= front && (swap === none || swap === operation)) return true;
    this.reliedOn = Math.max(this.reliedOn, at(this.#lastWitness, value));
    return false;
  }

  select(
    value: number,
    front: number,
    waiting: readonly number[],
    pendingList: PendingList,
  ): PendingList | undefined {
    const { sees, leaves, misses } = this.#actions;
    const selection = ++this.#selection;
    let mustChange = false;
    let canSupply = false;
    for (const operation of waiting) {
      mustChange ||= misses?.[operation] === value;
      const wanted = at(sees, operation);
      if (wanted === none || wanted === value || this.#unknownWriters[wanted] === undefined) continue;
      canSupply = true;
      this.#markSources(wanted, front, this.#wantedIn, selection);
    }
    if (!mustChange && !canSupply) return undefined;

    const selected: Unknown[] = [];
    let hasSpare = false;
    for (let each: PendingList | undefined = pendingList; each !== undefined; each = each.later) {
      const { operation, from } = each.head;
      if (from > front) break;
      const expected = at(sees, operation);
      const written = at(leaves, operation);
      if (written === value || (expected !== none && expected !== value)) continue;
      if (!mustChange && this.#wantedIn[written] !== selection) continue;
      // Writes of values that no response depends on any more are interchangeable.
      if (expected === none && at(this.#lastUse, written) < front) {
        if (hasSpare) continue;
        hasSpare = true;
      }
      selected.push(each.head);
    }
    return pendingListOf(selected);
  }

  /**
   * Raises `marks` to `mark` for `value`, and for every value that compare-and-sets with an unknown outcome
   * can turn into `value` by the time `front`.
   */
  #markSources(value: number, front: number, marks: Int32Array, mark: number): void {
    if (at(marks, value) >= mark) return;
    marks[value] = mark;
    const unvisited = [value];
    for (let next = unvisited.pop(); next !== undefined; next = unvisited.pop()) {
      for (const { operation, from } of this.#unknownWriters[next] ?? []) {
        if (from > front) break;
        const source = at(this.#actions.sees, operation);
        if (source === none || at(marks, source) >= mark) continue;
        marks[source] = mark;
        unvisited.push(source);
      }
    }
  }

  #findLastUses({ ends }: Timeline): void {
    const { sees, misses } = this.#actions;
    const lastUse = this.#lastUse;
    for (let front = ends.length - 1; front >= 0; front--) {
      const seen = at(sees, ends[front] ?? 0);
      if (seen !== none) this.#markSources(seen, front, lastUse, front);
    }
    if (misses === undefined) return;
    for (let front = 0; front < ends.length; front++) {
      const missed = at(misses, ends[front] ?? 0);
      if (missed !== none) lastUse[missed] = Math.max(at(lastUse, missed), front);
    }
  }

  /** Finds the operations that must observe each value that is written only once. */
  #findObservers({ ends }: Timeline): void {
    const { outcome, sees, leaves, call, end } = this.#actions;
    const writer = soleWriters(this.#actions);
    let front = ends.length;
    for (let operation = sees.length - 1; operation >= 0; operation--) {
      const seen = at(sees, operation);
      if (seen === none || writer[seen] === several || outcome[operation] !== outcomeNumbers.ok) continue;
      while (front > 0 && timeAt(end, ends[front - 1] ?? 0) >= timeAt(call, operation)) front--;
      // The only writer of an observed value took effect, so it is an observer too if it is a compare-and-set.
      for (let observer = operation; observer !== none;) {
        const value = at(sees, observer);
        if (value === none || writer[value] === several) break;
        if (leaves[observer] !== none) this.#replacedBy[value] = observer;
        else if (this.#lastRead[value] === none) this.#lastRead[value] = front;
        if (this.#lastWitness[value] !== none) break;
        this.#lastWitness[value] = front;
        observer = at(writer, value);
      }
    }
  }
}

/** Returns the only operation that may have written each value, or else `none` or `several`. */
function soleWriters({ leaves, valueCount }: Actions): Int32Array {
  const writer = new Int32Array(valueCount).fill(none);
  for (let operation = 0; operation < leaves.length; operation++) {
    const value = at(leaves, operation);
    if (value !== none)
      writer[value] = writer[value] === none && value !== initialValue ? operation : several;
  }
  return writer;
}
