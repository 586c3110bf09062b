/** Splits an object into independent components, and merges the linearizations found for each. */
import { none } from '../blocks/actions.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';

export interface Component {
  readonly operations: Operation[];
  /** The indices of the operations in the whole history. */
  readonly indices: number[];
}

/**
 * Splits a history by the model's `component`. Returns `undefined` if there is only one component, or if some
 * operation touches the whole object. Two kinds of operations are dropped first: failed operations, and
 * whole-object reads without a response.
 */
export function componentsOf(
  { component: componentOf, readOnly }: Model,
  operations: readonly Operation[],
): readonly Component[] | undefined {
  if (componentOf === undefined) return undefined;
  const components = new Map<string | number, Component>();
  for (let index = 0; index < operations.length; index++) {
    const operation = operations[index];
    if (operation === undefined || operation.outcome === 'fail') continue;
    const { input, outcome } = operation;
    const component = componentOf(input);
    if (component === undefined) {
      if (outcome === 'info' && readOnly?.(input, undefined) === true) continue;
      return undefined;
    }
    const group = components.get(component);
    if (group === undefined) {
      components.set(component, { operations: [operation], indices: [index] });
    } else {
      group.operations.push(operation);
      group.indices.push(index);
    }
  }
  return components.size < 2 ? undefined : [...components.values()];
}

/**
 * Merges the components' linearizations into one. The merged order keeps each component's order and respects
 * real time. Such an order always exists, because linearizability is local (Herlihy and Wing 1990, theorem
 * 1).
 * @param orders one linearization per component, as indices into operations sorted by call time.
 */
export function mergeOrders(orders: readonly (readonly number[])[], operations: number): readonly number[] {
  // Give each operation a linearization time, and sort by it. That time is the latest call time of the
  // operation and of all that precede it in its component's order. It is never after the operation's return.
  // `leads` marks the operations whose linearization time is their own call. `following` chains each of them
  // to the later operations with the same time.
  const leads = new Uint8Array(operations);
  const following = new Int32Array(operations).fill(none);
  for (const order of orders) {
    let latest = none;
    let previous = none;
    for (const index of order) {
      if (index > latest) {
        leads[index] = 1;
        latest = index;
      } else {
        following[previous] = index;
      }
      previous = index;
    }
  }
  const merged: number[] = [];
  for (let leader = 0; leader < operations; leader++) {
    if (leads[leader] === 0) continue;
    for (let index = leader; index !== none; index = following[index] ?? none) merged.push(index);
  }
  return merged;
}
