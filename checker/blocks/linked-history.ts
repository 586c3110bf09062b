/**
 * Queries on a register history whose values are linked into chains of compare-and-sets. The queries are used
 * only to explain violations.
 */
import { type Actions, at, none, timeAt } from './actions.ts';
import { type Chains, walkBlock } from './chains.ts';

/**
 * A chain is a sequence of values such as a, b, c for write(a), cas(a→b), cas(b→c). A block consists of all
 * operations that wrote or read those values. Methods identify a block by its chain's first value, and an
 * operation by its index in `Actions`.
 */
export class LinkedHistory {
  readonly actions: Actions;
  readonly chains: Chains;

  constructor(actions: Actions, chains: Chains) {
    this.actions = actions;
    this.chains = chains;
  }

  call(operation: number): number {
    return timeAt(this.actions.call, operation);
  }

  end(operation: number): number {
    return timeAt(this.actions.end, operation);
  }

  isRead(operation: number): boolean {
    return at(this.actions.leaves, operation) === none;
  }

  /** Returns the value that an operation wrote or, for a read, the value that it read. */
  chainValueOf(operation: number): number {
    return at(this.isRead(operation) ? this.actions.sees : this.actions.leaves, operation);
  }

  blockOf(value: number): number {
    const previous = (its: number) => at(this.actions.sees, at(this.chains.writer, its));
    let first = value;
    while (previous(first) !== none) first = previous(first);
    return first;
  }

  /**
   * Returns the operations of a block, in the order of its values. Each value's writer comes before its
   * reads.
   */
  operationsOf(block: number): number[] {
    const operations: number[] = [];
    walkBlock(this.chains, block, (operation) => operations.push(operation));
    return operations;
  }

  /**
   * Returns the earliest return time of any operation on the chain of values that starts at `block`. The
   * result is -Infinity for the chain of the initial value, which precedes all operations.
   */
  firstEnd(block: number): number {
    let first = this.chains.writer[block] === none ? -Infinity : Infinity;
    walkBlock(this.chains, block, (operation) => (first = Math.min(first, this.end(operation))));
    return first;
  }

  /**
   * Returns the writes and compare-and-sets that connect `operations`, which must all belong to `block`. For
   * example, take write(a), cas(a→b), cas(b→c), and let `operations` be reads of b and c. Then `links` holds
   * the writers of b and c, and `ancestry` holds the writer of the earlier value a.
   */
  pathThrough(block: number, operations: readonly number[]) {
    const wanted = new Set(operations.map((operation) => this.chainValueOf(operation)));
    const links: number[] = [];
    const ancestry: number[] = [];
    let begun = false;
    for (let value = block; value !== none && wanted.size > 0; value = at(this.chains.nextValue, value)) {
      begun ||= wanted.has(value);
      wanted.delete(value);
      const operation = at(this.chains.writer, value);
      if (operation !== none) (begun ? links : ancestry).push(operation);
    }
    return { links, ancestry };
  }
}
