/** Answers questions about a register's history whose values are linked into chains. Only explanations ask them. */
import { type Actions, at, none, timeAt } from './actions.ts';
import { type Chains, walkBlock } from './chains.ts';

/** Operations are indices into the actions; a block is named by its first value. */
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

  /** The value that places an operation in its chain: the one it left, or the one it read. */
  standsAt(operation: number): number {
    return at(this.isRead(operation) ? this.actions.sees : this.actions.leaves, operation);
  }

  blockOf(value: number): number {
    const previous = (its: number) => at(this.actions.sees, at(this.chains.writer, its));
    let first = value;
    while (previous(first) !== none) first = previous(first);
    return first;
  }

  /** As the chain goes. */
  operationsOf(block: number): number[] {
    const operations: number[] = [];
    walkBlock(this.chains, block, (operation) => operations.push(operation));
    return operations;
  }

  /** The first end in a block. The initial value was in place before everything. */
  firstEnd(block: number): number {
    let first = this.chains.writer[block] === none ? -Infinity : Infinity;
    walkBlock(this.chains, block, (operation) => (first = Math.min(first, this.end(operation))));
    return first;
  }

  /**
   * @param operations all of this block.
   * @returns as `links` the writers of every value from the earliest to the latest of the operations, and as `ancestry`
   * the writers of the values before those.
   */
  pathThrough(block: number, operations: readonly number[]) {
    const wanted = new Set(operations.map((operation) => this.standsAt(operation)));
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
