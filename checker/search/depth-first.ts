/**
 * The search of Wing and Gong (1993) with the memory of Lowe (2017), as in Porcupine: operations take effect
 * one after the other, in the order of their calls, and if none can follow, the search turns back.
 *
 * An operation can take effect next unless another had to before it: it was called before the first return
 * whose operation has not taken effect. `checker/docs/search.md` has an example.
 *
 * A configuration is the state, the first return left, and the set of operations open there that have taken
 * effect already. Nothing else counts for the rest of the search. One that was a dead end is not entered
 * again by another way.
 */
import { Bags, emptyBag } from './bags.ts';
import type { Machine } from './machine.ts';
import { metBefore, Memo } from './memo.ts';
import { emptySet, mostSmallSlots, type SlotSets, slotSets } from './slot-sets.ts';
import { type Strays, straysOf, without } from './strays.ts';
import type { Order, Timeline } from './timeline.ts';

export type SearchResult =
  /** Indices of operations, in an order that explains every answer. */
  | { readonly kind: 'linearizable'; readonly order: readonly number[] }
  /**
   * No order explains the history up to the return of this operation; without that return, one does.
   * `undefined` if that is not known, because the model foresaw it.
   */
  | { readonly kind: 'illegal'; readonly completing: number | undefined }
  | { readonly kind: 'undecided'; readonly reason: string };

/** The operations that took effect, the last first. */
interface Effects {
  readonly operation: number;
  readonly before: Effects | undefined;
}

interface Configuration<State> {
  readonly state: State;
  /** The first return whose operation has not taken effect. */
  readonly front: number;
  /** The operations that are open there and have taken effect, as a set of slots. */
  readonly taken: number;
  /** The classes of the unknown operations that have taken effect, as a bag. */
  readonly used: number;
  readonly effects: Effects | undefined;
  /** The unknown operations that may be next, and those of them that were not tried. */
  readonly strays: Strays | undefined;
  untried: Strays | undefined;
  /** How many of the open operations were tried next. */
  tried: number;
  /** The entry of this configuration among the visited ones. */
  entry: number;
  /** The search goes on there if nothing else can come next here. */
  resume: Configuration<State> | undefined;
  /**
   * Only if the search goes by deadlines: the last of the configurations that have the same front and are tried
   * together.
   */
  siblings: { last: Configuration<State> } | undefined;
}

/** Stands for the entry of a configuration that was not looked for yet. */
const notSought = -2;
/** An estimate, with its effects. */
const bytesPerConfiguration = 200;

export class Search<State> {
  readonly #machine: Machine<State>;
  readonly #timeline: Timeline;
  readonly #order: Order;
  readonly #sets: SlotSets;
  readonly #bags: Bags;
  readonly #visited: Memo<State>;

  #at: Configuration<State> | undefined;
  /** Configurations that the search may come back to. */
  #held = 0;
  #stateBytes = 0;
  /** Behind this return nothing was visited. */
  #furthestVisited = -1;
  #furthest = 0;
  /** Whether some read gave another state, as it may of an object that was in one of several. */
  #readsNarrow = false;
  /** Operations that were tried next. */
  steps = 0;

  constructor(machine: Machine<State>, timeline: Timeline, order: Order) {
    this.#machine = machine;
    this.#timeline = timeline;
    this.#order = order;
    this.#sets = slotSets(timeline.slots);
    this.#bags = new Bags(timeline.unknown.length);
    this.#visited = new Memo(machine, this.#bags, 16 << Math.log2(1 + timeline.ends.length / 64));
    const strays = straysOf(timeline.unknown);
    const first = this.#reach(machine.initial, 0, emptySet, emptyBag, undefined, strays);
    if (order === 'deadlines') this.#leave(first);
    this.#at = this.#begin(first, undefined);
  }

  /** An estimate of the memory held. */
  get bytes(): number {
    const { bytes } = this.#visited;
    return (
      bytes + this.#sets.bytes + this.#bags.bytes + this.#stateBytes + this.#held * bytesPerConfiguration
    );
  }

  /** How many returns the order explains that is tried now. */
  get explained(): number {
    return this.#at?.front ?? 0;
  }

  /** Undefined if this many steps, or a few more, decide nothing; the next run continues from there. */
  run(steps: number): SearchResult | undefined {
    const { ends } = this.#timeline;
    const last = this.steps + steps;
    let at = this.#at;
    while (at !== undefined && at.front < ends.length) {
      if (this.steps >= last) {
        this.#at = at;
        return undefined;
      }
      at = this.#goOn(at);
    }
    if (at === undefined) return { kind: 'illegal', completing: ends[this.#furthest] };
    const order: number[] = [];
    for (let its = at.effects; its !== undefined; its = its.before) order.push(its.operation);
    return { kind: 'linearizable', order: order.reverse() };
  }

  /** Lets one more operation take effect, and returns the configuration at which the search then is. */
  #goOn(at: Configuration<State>): Configuration<State> | undefined {
    let next = this.#next(at);
    if (next === undefined) {
      if (this.#order === 'calls') this.#leave(at);
      this.#held--;
      return at.resume;
    }
    // By deadline, the shortest sequence of operations with which the first return can come is gone on with first.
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
   * Lets the first of the operations that were not tried here take effect with which the search can go on.
   * `undefined` if there is none.
   * @param most how many operations to try; then none of unknown outcome.
   */
  #next(at: Configuration<State>, most = Infinity): Configuration<State> | undefined {
    const { open, openFrom } = this.#timeline;
    const machine = this.#machine;
    const from = openFrom[at.front] ?? 0;
    const count = Math.min(most, (openFrom[at.front + 1] ?? 0) - from);
    for (;;) {
      while (at.tried < count && this.#isOut(at, open[from + at.tried] ?? 0)) at.tried++;
      const operation = at.tried < count ? (open[from + at.tried] ?? 0) : Infinity;
      const stray = most === Infinity ? at.untried : undefined;
      let next: Configuration<State> | undefined;
      if (
        stray !== undefined &&
        stray.its.from <= at.front &&
        (machine.forgets ? operation === Infinity : stray.its.operation < operation) &&
        machine.admitsUnknown(at.state)
      ) {
        at.untried = stray.later;
        next = this.#follow(at, stray.its.operation, stray);
      } else {
        if (operation === Infinity) return undefined;
        at.tried++;
        next = this.#follow(at, operation);
      }
      if (next !== undefined) return next;
    }
  }

  /** Whether an open operation took effect already, or is a read, which then had another answer. */
  #isOut({ taken }: Configuration<State>, operation: number): boolean {
    const { slot, readOnly } = this.#timeline;
    return this.#sets.has(taken, slot[operation] ?? 0) || (readOnly[operation] === 1 && !this.#readsNarrow);
  }

  /**
   * The configuration after this operation. `undefined` if it is impossible, or was visited.
   * @param stray the operation, if its outcome is unknown.
   */
  #follow(at: Configuration<State>, operation: number, stray?: Strays): Configuration<State> | undefined {
    this.steps++;
    const state = this.#machine.step(at.state, operation);
    if (state === undefined) return undefined;
    const next = this.#reach(
      state,
      at.front,
      stray === undefined ? this.#sets.add(at.taken, this.#timeline.slot[operation] ?? 0) : at.taken,
      stray === undefined ? at.used : this.#bags.add(at.used, stray.its.itsClass),
      { operation, before: at.effects },
      stray === undefined ? at.strays : without(at.strays, stray),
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
    return at.entry !== metBefore;
  }

  /** From now on this configuration counts as visited. */
  #leave(at: Configuration<State>): void {
    if (at.entry === notSought && !this.#isNew(at)) return;
    this.#visited.close(at.entry);
    this.#furthestVisited = Math.max(this.#furthestVisited, at.front);
  }

  /**
   * Goes past all returns whose operations have taken effect. A read does so as soon as its answer is right, since it
   * rules nothing out.
   */
  #reach(
    state: State,
    from: number,
    takenBefore: number,
    used: number,
    effectsBefore: Effects | undefined,
    strays: Strays | undefined,
  ): Configuration<State> {
    const { ends, slot, slots, open, openFrom, openReads, readOnly } = this.#timeline;
    const machine = this.#machine;
    const sets = this.#sets;
    let front = from;
    let taken = takenBefore;
    let effects = effectsBefore;
    /** Operations up to this one were asked already. */
    let lastAsked = -1;
    for (; front < ends.length; front++) {
      const askedBefore = lastAsked;
      const mayRead = slots > mostSmallSlots || ((openReads[front] ?? 0) & ~taken) !== 0;
      const end = mayRead ? (openFrom[front + 1] ?? 0) : 0;
      for (let place = openFrom[front] ?? 0; place < end; place++) {
        const operation = open[place] ?? 0;
        const itsSlot = slot[operation] ?? 0;
        if (operation <= askedBefore || readOnly[operation] === 0 || sets.has(taken, itsSlot)) continue;
        lastAsked = Math.max(lastAsked, operation);
        const next = machine.step(state, operation);
        if (next === undefined) continue;
        if (next === state || machine.equal(next, state)) {
          taken = sets.add(taken, itsSlot);
          effects = { operation, before: effects };
        } else {
          this.#readsNarrow = true;
        }
      }
      const itsSlot = slot[ends[front] ?? 0] ?? 0;
      if (!sets.has(taken, itsSlot)) break;
      taken = sets.remove(taken, itsSlot);
    }
    if (front > this.#furthest) this.#furthest = front;
    return {
      state,
      front,
      taken,
      used,
      effects,
      strays,
      untried: strays,
      tried: 0,
      entry: notSought,
      resume: undefined,
      siblings: undefined,
    };
  }
}
