/**
 * Queries on a register history whose values are linked into chains of compare-and-sets. The queries are used
 * only to explain violations.
 */
import { type Actions, at, none, timeAt } from './actions.ts';
import { type Chains, walkBlock } from './chains.ts';

/**
 * Methods take operations as indices into `Actions`, and identify a block (all operations on one chain) by
 * the chain's first value.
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

  /** Returns the operations of a block in chain order. */
  operationsOf(block: number): number[] {
    const operations: number[] = [];
    walkBlock(this.chains, block, (operation) => operations.push(operation));
    return operations;
  }

  /** Returns the earliest return time in a block; -Infinity for the block of the initial value. */
  firstEnd(block: number): number {
    let first = this.chains.writer[block] === none ? -Infinity : Infinity;
    walkBlock(this.chains, block, (operation) => (first = Math.min(first, this.end(operation))));
    return first;
  }

  /**
   * Returns the writes and compare-and-sets that connect `operations`, which must all belong to `block`. The
   * operations span a section of the block's chain of values. `links` holds the writers of the values in that
   * section, in chain order. `ancestry` holds the writers of the values before that section.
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
