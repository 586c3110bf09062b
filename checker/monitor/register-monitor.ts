/**
 * Checks one register online, with the linear-time algorithm of `docs/theorem.md`. The verdict is exact after
 * every event. A value is discarded once no open or future operation could legally observe it. So memory use
 * depends on how many operations overlap, and not on the length of the history.
 */
import { leftBy, type RegisterAction, type RegisterValue } from '../blocks/register-view.ts';

/**
 * A block of operations: a write, the compare-and-sets that build on it, and the reads of their values. The
 * monitor creates a block when the first of its operations returns.
 */
interface Block {
  /** The earliest return and the latest call among the block's operations. */
  readonly firstEnd: number;
  latestCall: number;
  /**
   * The time by which another write had certainly overwritten this block's values. An operation that is
   * invoked after this time must not observe them. It is the smallest `firstEnd` of the blocks that must be
   * linearized after this block.
   */
  closedAt: number;
  readonly values: Set<RegisterValue>;
}

/**
 * A value that has certainly been written. In every linearization, the register holds this value at some
 * point.
 */
interface PlacedValue {
  readonly block: Block;
  /**
   * The previous value, if a compare-and-set wrote this value. Undefined for a plain write, and cleared once
   * this value is itself replaced. It is a `PlacedValue` because a raw value is ambiguous: a client may write
   * the same one again.
   */
  from: PlacedValue | undefined;
  /**
   * The time by which a compare-and-set had certainly replaced this value. For example, given cas(a→b) and
   * cas(b→c), the value a is gone once any write or read of b or c has returned.
   */
  leftAt: number;
  /** Whether a compare-and-set has replaced this value. */
  swapped: boolean;
  /** The operation that wrote this value; `undefined` once that operation has completed. */
  writtenBy: Writer | undefined;
}

/** An unfinished write whose value has not been observed yet. The write might never take effect. */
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

  /** The number of entries that this monitor keeps in memory. */
  get remembered(): number {
    return this.#blocks.size + this.#placed.size + this.#possible.size;
  }

  /** Records the invocation of an operation that may write a value. */
  begin(id: number, action: RegisterAction, call: number): MonitorStep {
    const value = leftBy(action);
    if (value === undefined) return 'fine';
    // Writing a value twice is a problem only while the monitor remembers the first write. Once that write is
    // discarded, any operation that observes the value must have seen the new write.
    if (this.#placed.has(value) || this.#possible.has(value)) return 'repeated value';
    this.#possible.set(value, { id, call, from: action.does === 'swap' ? action.from : undefined, value });
    return 'fine';
  }

  /**
   * Records that the operation had no effect. Reports a violation if the value that it tried to write was
   * already observed.
   */
  refuse(id: number, action: RegisterAction): MonitorStep {
    const value = leftBy(action);
    if (value === undefined) return 'fine';
    if (this.#possible.get(value)?.id === id) this.#possible.delete(value);
    return this.#placed.get(value)?.writtenBy?.id === id ? 'violation' : 'fine';
  }

  /**
   * Records that an operation returned and took effect. `call` is its call time, and `now` is its return
   * time.
   */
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
   * Discards the values that were overwritten before `oldestCall`, the earliest call of any open operation.
   * No open or future operation can legally observe those values.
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
    // If a compare-and-set wrote this value, the previous value is gone by now.
    this.#leave(placed.from, now);
    return this.#extend(placed.block, call);
  }

  /**
   * Records that `value` was certainly written. If cas(a→b) wrote the value b, then a was certainly written
   * too, and so on back to a plain write. Returns `undefined` if those writes cannot all have happened, which
   * is a violation.
   */
  #place(value: RegisterValue, now: number): PlacedValue | undefined {
    const chain: Writer[] = [];
    let anchor = this.#placed.get(value);
    for (let next: RegisterValue | undefined = value; anchor === undefined; anchor = this.#placed.get(next)) {
      const writer: Writer | undefined = this.#possible.get(next);
      // No operation can have written this value. A cycle of compare-and-sets also ends up here, because each
      // visited writer is removed from `#possible`.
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

  /**
   * Records that the value `from` was gone by time `now`. If a chain of compare-and-sets led to `from`, the
   * earlier values of that chain are marked as gone too.
   */
  #leave(from: PlacedValue | undefined, now: number): void {
    for (let placed = from; placed?.leftAt === Infinity;) {
      placed.leftAt = now;
      const before: PlacedValue | undefined = placed.from;
      placed.from = undefined;
      placed = before;
    }
  }

  /**
   * Adds an operation invoked at time `call` to a block (a write, the compare-and-sets that build on it, and
   * the reads of their values). If an operation of another block returned before `call`, that whole block
   * must be linearized before this one. Reports a violation if two blocks must now each precede the other.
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
