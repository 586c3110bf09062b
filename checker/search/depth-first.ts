/**
 * The search of Wing and Gong (1993) with the memoization of Lowe (2017), as in Porcupine. It linearizes
 * operations one by one, trying them in call order, and backtracks when none can come next.
 *
 * An operation can come next if it was invoked before any remaining operation returned.
 * `checker/docs/search.md` has an example.
 *
 * A search state (`Configuration`) has three parts: the model state, the earliest return of any remaining
 * operation, and the linearized operations that were still open at that return. Nothing else affects the rest
 * of the search, so a search state that was a dead end is never entered again.
 */
import { Bags, emptyBag } from './bags.ts';
import type { Lookahead } from './lookahead.ts';
import type { Machine } from './machine.ts';
import { alreadyVisited, Memo } from './memo.ts';
import { emptySet, mostSmallSlots, type SlotSets, slotSets } from './slot-sets.ts';
import { type PendingList, pendingListOf, without } from './pending-list.ts';
import type { Order, Timeline, Unknown } from './timeline.ts';

export type SearchResult =
  /** A linearization, as operation indices. */
  | { readonly kind: 'linearizable'; readonly order: readonly number[] }
  /**
   * The history is not linearizable. `completing` is the index of the operation whose return first makes it
   * so. The index is undefined if the model let the search skip branches, because the search then cannot
   * identify that operation.
   */
  | { readonly kind: 'illegal'; readonly completing: number | undefined }
  | { readonly kind: 'undecided'; readonly reason: string };

/** The linearized operations as a linked list, latest first. */
interface Effects {
  readonly operation: number;
  readonly before: Effects | undefined;
}

interface Configuration<State> {
  readonly state: State;
  /** The earliest return of any operation that is not yet linearized, as an index into `Timeline.ends`. */
  readonly front: number;
  /**
   * The operations that were linearized early: they return after operation `front`, which is not linearized
   * yet. The number encodes a set; see `SlotSets`.
   */
  readonly taken: number;
  /**
   * The operations with an unknown outcome that are linearized so far. Those with equal effects are
   * interchangeable, so they are stored as a multiset of effects. The number is the multiset's id in `Bags`.
   */
  readonly used: number;
  readonly effects: Effects | undefined;
  /**
   * `pendingList` holds the operations with an unknown outcome that the search can still linearize. `untried`
   * holds those that are still to be tried from this search state.
   */
  readonly pendingList: PendingList | undefined;
  untried: PendingList | undefined;
  /**
   * How many open operations have already been tried as the next step from this search state. It is one more
   * than their number once the lookahead has chosen `untried`.
   */
  tried: number;
  /** This search state's entry in the table of visited states. */
  entry: number;
  /** The search state to backtrack to when all operations have been tried in this one. */
  resume: Configuration<State> | undefined;
  /**
   * Points to the last element of a queue of search states, which are explored breadth-first. All states in
   * the queue have the same `front`. Used only when the search tries operations in order of return time.
   */
  siblings: { last: Configuration<State> } | undefined;
}

/** Value of `entry` for a search state that has not been looked up among the visited states yet. */
const notLookedUp = -2;
/** Estimated size of a search state, including its list of linearized operations. */
const bytesPerConfiguration = 200;

export class Search<State> {
  readonly #machine: Machine<State>;
  readonly #timeline: Timeline;
  readonly #order: Order;
  readonly #lookahead: Lookahead<State> | undefined;
  readonly #sets: SlotSets;
  readonly #bags: Bags;
  readonly #visited: Memo<State>;

  #at: Configuration<State> | undefined;
  /** The number of search states that are kept for backtracking. */
  #held = 0;
  #stateBytes = 0;
  /**
   * The largest `front` of any visited search state. A state with a larger `front` must be new, so it need
   * not be looked up.
   */
  #furthestVisited = -1;
  #furthest = 0;
  /**
   * Whether some read-only operation changed the state. That can happen with a nondeterministic model, where
   * a read rules out some of the possible states.
   */
  #readsNarrow = false;
  /** The number of attempts to linearize an operation. */
  steps = 0;

  constructor(machine: Machine<State>, timeline: Timeline, order: Order, lookahead?: Lookahead<State>) {
    this.#machine = machine;
    this.#timeline = timeline;
    this.#order = order;
    this.#lookahead = lookahead;
    this.#sets = slotSets(timeline.slots);
    this.#bags = new Bags(timeline.unknown.length);
    this.#visited = new Memo(machine, this.#bags, 16 << Math.log2(1 + timeline.ends.length / 64));
    const pendingList = pendingListOf(timeline.unknown);
    const first = this.#reach(machine.initial, 0, emptySet, emptyBag, undefined, pendingList);
    if (order === 'deadlines') this.#leave(first);
    this.#at = this.#begin(first, undefined);
  }

  /** Estimated memory use. */
  get bytes(): number {
    const { bytes } = this.#visited;
    return (
      bytes + this.#sets.bytes + this.#bags.bytes + this.#stateBytes + this.#held * bytesPerConfiguration
    );
  }

  /**
   * The search's progress: how many operations are linearized without a gap, counting in order of return
   * time.
   */
  get explained(): number {
    return this.#at?.front ?? 0;
  }

  /** The highest value that `explained` has had. */
  get furthest(): number {
    return this.#furthest;
  }

  /**
   * Runs about this many steps. Returns undefined if there is no result yet; the next call resumes the
   * search.
   */
  run(steps: number): SearchResult | undefined {
    const { ends } = this.#timeline;
    const last = this.steps + steps;
    let at = this.#at;
    while (at !== undefined && at.front < ends.length) {
      if (this.steps >= last) {
        this.#at = at;
        return undefined;
      }
      at = this.#advance(at);
    }
    if (at === undefined) {
      const wasForeseen = this.#lookahead !== undefined && this.#lookahead.reliedOn > this.#furthest;
      return { kind: 'illegal', completing: wasForeseen ? undefined : ends[this.#furthest] };
    }
    const order: number[] = [];
    for (let head = at.effects; head !== undefined; head = head.before) order.push(head.operation);
    return { kind: 'linearizable', order: order.reverse() };
  }

  /** Linearizes one more operation or backtracks, and returns the resulting search state. */
  #advance(at: Configuration<State>): Configuration<State> | undefined {
    let next = this.#next(at);
    if (next === undefined) {
      if (this.#order === 'calls') this.#leave(at);
      this.#held--;
      return at.resume;
    }
    // When operations are tried in order of return time, the goal is to linearize operation `front` in as few
    // steps as possible. If this step linearized another operation instead, queue the new search state for a
    // breadth-first search.
    if (next.front === at.front && at.siblings !== undefined) {
      const { last } = at.siblings;
      next.siblings = at.siblings;
      next.resume = last.resume;
      last.resume = next;
      at.siblings.last = next;
      this.#held++;
      next = this.#next(next, 1);
      if (next === undefined) return at;
    }
    return this.#begin(next, at);
  }

  #begin(at: Configuration<State>, resume: Configuration<State> | undefined): Configuration<State> {
    at.resume = resume;
    if (this.#order === 'deadlines') at.siblings = { last: at };
    this.#held++;
    return at;
  }

  /**
   * Linearizes the first untried operation that leads to an unvisited search state, and returns that state.
   * Returns `undefined` if there is no such operation.
   * @param most limits how many operations are tried. With a limit, operations with an unknown outcome are
   * skipped.
   */
  #next(at: Configuration<State>, most = Infinity): Configuration<State> | undefined {
    const { open, openFrom } = this.#timeline;
    const machine = this.#machine;
    const from = openFrom[at.front] ?? 0;
    const count = Math.min(most, (openFrom[at.front + 1] ?? 0) - from);
    for (;;) {
      while (at.tried < count && this.#isOut(at, open[from + at.tried] ?? 0)) at.tried++;
      const operation = at.tried < count ? (open[from + at.tried] ?? 0) : Infinity;
      const pending = most === Infinity ? at.untried : undefined;
      let next: Configuration<State> | undefined;
      if (
        pending !== undefined &&
        pending.head.from <= at.front &&
        pending.head.operation < operation &&
        machine.admitsUnknown(at.state)
      ) {
        at.untried = pending.later;
        next = this.#follow(at, pending.head.operation, pending.head);
      } else if (operation !== Infinity) {
        at.tried++;
        next = this.#follow(at, operation);
      } else {
        const lookahead = this.#lookahead;
        if (lookahead === undefined || at.pendingList === undefined || most !== Infinity || at.tried > count)
          return undefined;
        // With a lookahead, operations with an unknown outcome are tried last, and only those that it selects.
        at.tried++;
        at.untried = lookahead.select(at.state, at.front, this.#waiting(at), at.pendingList);
      }
      if (next !== undefined) return next;
    }
  }

  /** Returns the open `ok` operations that are not linearized yet. */
  #waiting({ front, taken }: Configuration<State>): number[] {
    const { open, openFrom, slot } = this.#timeline;
    const waiting: number[] = [];
    for (let index = openFrom[front] ?? 0; index < (openFrom[front + 1] ?? 0); index++) {
      const operation = open[index] ?? 0;
      if (!this.#sets.has(taken, slot[operation] ?? 0)) waiting.push(operation);
    }
    return waiting;
  }

  /**
   * Whether `operation` need not be tried as the next to be linearized. That holds if the operation is
   * already linearized. It also holds for a read, because `#reach` has already linearized every read that
   * matches the state.
   */
  #isOut({ taken }: Configuration<State>, operation: number): boolean {
    const { slot, readOnly } = this.#timeline;
    return this.#sets.has(taken, slot[operation] ?? 0) || (readOnly[operation] === 1 && !this.#readsNarrow);
  }

  /**
   * Returns the search state after linearizing `operation`. Returns `undefined` if the model rejects the
   * operation, or if that search state was already visited.
   * @param pending the operation's entry in `pendingList`, if its outcome is unknown.
   */
  #follow(at: Configuration<State>, operation: number, pending?: Unknown): Configuration<State> | undefined {
    this.steps++;
    const state = this.#machine.step(at.state, operation);
    if (state === undefined || this.#lookahead?.allows(at.state, operation, at.front) === false)
      return undefined;
    const next = this.#reach(
      state,
      at.front,
      pending === undefined ? this.#sets.add(at.taken, this.#timeline.slot[operation] ?? 0) : at.taken,
      pending === undefined ? at.used : this.#bags.add(at.used, pending.classId),
      { operation, before: at.effects },
      pending === undefined ? at.pendingList : without(at.pendingList, pending),
    );
    if (this.#order === 'deadlines') {
      if (!this.#isNew(next)) return undefined;
      this.#leave(next);
    } else if (next.front <= this.#furthestVisited && !this.#isNew(next)) {
      return undefined;
    }
    this.#stateBytes += this.#machine.bytesOf(state);
    return next;
  }

  #isNew(at: Configuration<State>): boolean {
    const { front, state, taken, used } = at;
    const reads = this.#timeline.openReads[front] ?? 0;
    at.entry = this.#visited.add(front, state, taken & ~reads, taken & reads, used);
    return at.entry !== alreadyVisited;
  }

  /** Marks this search state as visited. */
  #leave(at: Configuration<State>): void {
    if (at.entry === notLookedUp && !this.#isNew(at)) return;
    this.#visited.close(at.entry);
    this.#furthestVisited = Math.max(this.#furthestVisited, at.front);
  }

  /**
   * Builds a search state, advancing `front` past all operations that are already linearized. Also linearizes
   * every open read whose response matches the model state. That is always safe, because a read changes
   * nothing.
   */
  #reach(
    state: State,
    from: number,
    takenBefore: number,
    used: number,
    effectsBefore: Effects | undefined,
    pendingList: PendingList | undefined,
  ): Configuration<State> {
    const { ends, slot, slots, open, openFrom, openReads, readOnly } = this.#timeline;
    const machine = this.#machine;
    const sets = this.#sets;
    let front = from;
    let taken = takenBefore;
    let effects = effectsBefore;
    /** Reads with an operation index up to this one have already been tried against `state`. */
    let lastTried = -1;
    for (; front < ends.length; front++) {
      const triedBefore = lastTried;
      const mayRead = slots > mostSmallSlots || ((openReads[front] ?? 0) & ~taken) !== 0;
      const end = mayRead ? (openFrom[front + 1] ?? 0) : 0;
      for (let index = openFrom[front] ?? 0; index < end; index++) {
        const operation = open[index] ?? 0;
        const ownSlot = slot[operation] ?? 0;
        if (operation <= triedBefore || readOnly[operation] === 0 || sets.has(taken, ownSlot)) continue;
        lastTried = Math.max(lastTried, operation);
        const next = machine.step(state, operation);
        if (next === undefined) continue;
        if (next === state || machine.equal(next, state)) {
          taken = sets.add(taken, ownSlot);
          effects = { operation, before: effects };
        } else {
          this.#readsNarrow = true;
        }
      }
      const ownSlot = slot[ends[front] ?? 0] ?? 0;
      if (!sets.has(taken, ownSlot)) break;
      taken = sets.remove(taken, ownSlot);
    }
    if (front > this.#furthest) this.#furthest = front;
    return {
      state,
      front,
      taken,
      used,
      effects,
      pendingList,
      untried: this.#lookahead === undefined ? pendingList : undefined,
      tried: 0,
      entry: notLookedUp,
      resume: undefined,
      siblings: undefined,
    };
  }
}
