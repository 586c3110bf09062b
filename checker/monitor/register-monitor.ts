/**
 * The block algorithm, one completion at a time: exact after every event, in memory that depends on the
 * overlap of operations and not on their number. A block is forgotten once any operation that could still
 * complete on it would be a violation, and so is a value. `docs/theorem.md` proves that no violation is
 * missed for it.
 */
import { leftBy, type RegisterAction, type RegisterValue } from '../blocks/register-view.ts';

/** A block that some completed operation belongs to. */
interface Block {
  /** The first end, and the latest call, among the operations of the block. */
  readonly firstEnd: number;
  latestCall: number;
  /** The earliest first end of a block that this one must precede: no operation called later fits here. */
  closedAt: number;
  readonly values: Set<RegisterValue>;
}

/** A value that is in place at some time in every order. */
interface PlacedValue {
  readonly block: Block;
  /**
   * The value that it was made from, while an operation may still see that; `undefined` if a plain write left
   * it. (The value alone would not tell: it may be there again.)
   */
  from: PlacedValue | undefined;
  /** The first end of anything that comes later in its chain. */
  leftAt: number;
  /** Whether a compare-and-set made another value of it. */
  swapped: boolean;
  /** The writer, while it has not completed. */
  writtenBy: Writer | undefined;
}

/** A write of unknown outcome whose value no operation has seen; it may never take effect. */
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

  /** Blocks, values and possible writes that are remembered. */
  get remembered(): number {
    return this.#blocks.size + this.#placed.size + this.#possible.size;
  }

  /** An operation began that may leave a value. */
  begin(id: number, action: RegisterAction, call: number): MonitorStep {
    const value = leftBy(action);
    if (value === undefined) return 'fine';
    // A forgotten value is as good as new: every later operation that sees it sees the new one.
    if (this.#placed.has(value) || this.#possible.has(value)) return 'repeated value';
    this.#possible.set(value, { id, call, from: action.does === 'swap' ? action.from : undefined, value });
    return 'fine';
  }

  /** The operation did nothing. If its value was seen, that has no possible writer any more: a violation. */
  refuse(id: number, action: RegisterAction): MonitorStep {
    const value = leftBy(action);
    if (value === undefined) return 'fine';
    if (this.#possible.get(value)?.id === id) this.#possible.delete(value);
    return this.#placed.get(value)?.writtenBy?.id === id ? 'violation' : 'fine';
  }

  /** An operation called at `call` ended at `now` with this action. */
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

  /** Forgets all that no operation called at `oldestCall` or later can touch without a violation. */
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
    // A compare-and-set saw the value that it replaced.
    this.#leave(placed.from, now);
    return this.#extend(placed.block, call);
  }

  /**
   * Makes sure that the value was in place, with all it was made from; `undefined` if it cannot have been.
   */
  #place(value: RegisterValue, now: number): PlacedValue | undefined {
    const chain: Writer[] = [];
    let anchor = this.#placed.get(value);
    for (let next: RegisterValue | undefined = value; anchor === undefined; anchor = this.#placed.get(next)) {
      const writer: Writer | undefined = this.#possible.get(next);
      // Taken out at once, so that a circle ends here.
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

  /** Something later in the chain has ended: for this value, and all before it that did not know. */
  #leave(from: PlacedValue | undefined, now: number): void {
    for (let placed = from; placed?.leftAt === Infinity;) {
      placed.leftAt = now;
      const before: PlacedValue | undefined = placed.from;
      placed.from = undefined;
      placed = before;
    }
  }

  /** The block has an operation called at `call`: all blocks that ended before it must precede this one. */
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
