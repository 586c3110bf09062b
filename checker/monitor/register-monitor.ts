/**
 * The online version of the linear-time block algorithm for one register. Its verdict is exact after every
 * event, and its memory depends on how many operations overlap, not on the length of the history. It forgets
 * a value once no open or future operation could legally observe it. `docs/theorem.md` proves that this
 * misses no violation.
 */
import { leftBy, type RegisterAction, type RegisterValue } from '../blocks/register-view.ts';

/**
 * A block (a write, the compare-and-sets chained to it, and their reads) with at least one completed
 * operation.
 */
interface Block {
  /** The earliest return and the latest call among the block's operations. */
  readonly firstEnd: number;
  latestCall: number;
  /**
   * The earliest `firstEnd` of the blocks that must follow this one. The block's values have been overwritten
   * by that time, so an operation invoked later must not observe them.
   */
  closedAt: number;
  readonly values: Set<RegisterValue>;
}

/** A value that has certainly been written, so the register holds it at some point in every linearization. */
interface PlacedValue {
  readonly block: Block;
  /**
   * The value that a compare-and-set replaced with this one; undefined for a plain write, or once this value
   * has been replaced too. It refers to the object and not the plain value, because the same value may be
   * written again later.
   */
  from: PlacedValue | undefined;
  /**
   * The time by which this value had certainly been replaced: the earliest return of any operation on a later
   * value in its chain of compare-and-sets.
   */
  leftAt: number;
  /** Whether a compare-and-set has replaced this value. */
  swapped: boolean;
  /** The operation that wrote this value; `undefined` once that operation has completed. */
  writtenBy: Writer | undefined;
}

/** A pending write whose value has not been observed. It may never take effect. */
interface Writer {
  readonly id: number;
  readonly call: number;
  readonly from: RegisterValue | undefined;
  readonly value: RegisterValue;
}

/** The result of one event. */
export type MonitorStep = 'fine' | 'violation' | 'repeated value';

export class RegisterMonitor {
  readonly #blocks = new Set<Block>();
  readonly #placed = new Map<RegisterValue, PlacedValue>();
  readonly #possible = new Map<RegisterValue, Writer>();
  #forgotten = -Infinity;

  constructor(initial: RegisterValue) {
    const block = this.#open(-Infinity);
    block.values.add(initial);
    const placed = { block, from: undefined, leftAt: Infinity, swapped: false, writtenBy: undefined };
    this.#placed.set(initial, placed);
  }

  /** The number of retained blocks, values and pending writes. */
  get remembered(): number {
    return this.#blocks.size + this.#placed.size + this.#possible.size;
  }

  /** Records the invocation of an operation that may write a value. */
  begin(id: number, action: RegisterAction, call: number): MonitorStep {
    const value = leftBy(action);
    if (value === undefined) return 'fine';
    // A discarded value may be reused: any later operation that observes it must have seen the new write.
    if (this.#placed.has(value) || this.#possible.has(value)) return 'repeated value';
    this.#possible.set(value, { id, call, from: action.does === 'swap' ? action.from : undefined, value });
    return 'fine';
  }

  /** Records that the operation had no effect. If its value was already observed, that is a violation. */
  refuse(id: number, action: RegisterAction): MonitorStep {
    const value = leftBy(action);
    if (value === undefined) return 'fine';
    if (this.#possible.get(value)?.id === id) this.#possible.delete(value);
    return this.#placed.get(value)?.writtenBy?.id === id ? 'violation' : 'fine';
  }

  /** Records that an operation invoked at `call` returned at `now` with this effect. */
  complete(action: RegisterAction, call: number, now: number): MonitorStep {
    switch (action.does) {
      case 'nothing':
      case 'mismatch':
        return 'fine';
      case 'contradict':
        return 'violation';
      case 'read':
        return this.#see(action.value, call, now);
      case 'swap':
        if (leftBy(action) === undefined) return this.#see(action.from, call, now);
        return this.#write(action.to, call, now);
      case 'write':
        return this.#write(action.value, call, now);
    }
  }

  /**
   * Discards everything that operations invoked at or after `oldestCall` cannot observe without a violation.
   */
  forget(oldestCall: number): void {
    if (oldestCall === this.#forgotten) return;
    this.#forgotten = oldestCall;
    for (const block of this.#blocks) {
      if (block.closedAt < oldestCall) {
        for (const value of block.values) this.#placed.delete(value);
        this.#blocks.delete(block);
        continue;
      }
      for (const value of block.values) {
        if ((this.#placed.get(value)?.leftAt ?? Infinity) >= oldestCall) continue;
        this.#placed.delete(value);
        block.values.delete(value);
      }
    }
  }

  #see(value: RegisterValue, call: number, now: number): MonitorStep {
    const placed = this.#place(value, now);
    if (placed === undefined || call > placed.leftAt) return 'violation';
    this.#leave(placed.from, now);
    return this.#extend(placed.block, call);
  }

  #write(value: RegisterValue, call: number, now: number): MonitorStep {
    const placed = this.#place(value, now);
    if (placed === undefined) return 'violation';
    placed.writtenBy = undefined;
    // A compare-and-set observed the value that it replaced.
    this.#leave(placed.from, now);
    return this.#extend(placed.block, call);
  }

  /**
   * Records that `value` was certainly written, and so were the values that compare-and-sets derived it from.
   * Returns `undefined` if that is impossible, which is a violation.
   */
  #place(value: RegisterValue, now: number): PlacedValue | undefined {
    const chain: Writer[] = [];
    let anchor = this.#placed.get(value);
    for (let next: RegisterValue | undefined = value; anchor === undefined; anchor = this.#placed.get(next)) {
      const writer: Writer | undefined = this.#possible.get(next);
      // Each writer is removed from `#possible` when it is visited, so a cycle of compare-and-sets also ends
      // here.
      if (writer === undefined) return undefined;
      this.#possible.delete(next);
      chain.push(writer);
      if (writer.from === undefined) break;
      next = writer.from;
    }
    for (const writer of chain.reverse()) {
      const block: Block = anchor?.block ?? this.#open(now);
      if (anchor !== undefined) {
        if (anchor.swapped) return undefined;
        anchor.swapped = true;
      }
      block.values.add(writer.value);
      anchor = { block, from: anchor, leftAt: Infinity, swapped: false, writtenBy: writer };
      this.#placed.set(writer.value, anchor);
      if (this.#extend(block, writer.call) !== 'fine') return undefined;
    }
    return anchor;
  }

  #open(now: number): Block {
    const block: Block = { firstEnd: now, latestCall: -Infinity, closedAt: Infinity, values: new Set() };
    this.#blocks.add(block);
    return block;
  }

  /** Records that the value `from`, and all earlier values in its chain, had been replaced by time `now`. */
  #leave(from: PlacedValue | undefined, now: number): void {
    for (let placed = from; placed?.leftAt === Infinity;) {
      placed.leftAt = now;
      const before: PlacedValue | undefined = placed.from;
      placed.from = undefined;
      placed = before;
    }
  }

  /**
   * Adds an operation invoked at `call` to the block. Every other block with an operation that returned
   * before `call` must then precede this block. Reports a violation if two blocks must each precede the
   * other.
   */
  #extend(block: Block, call: number): MonitorStep {
    if (call <= block.latestCall) return 'fine';
    block.latestCall = call;
    for (const other of this.#blocks) {
      if (other === block || other.firstEnd >= call) continue;
      other.closedAt = Math.min(other.closedAt, block.firstEnd);
      if (other.latestCall > other.closedAt) return 'violation';
    }
    return block.latestCall > block.closedAt ? 'violation' : 'fine';
  }
}
