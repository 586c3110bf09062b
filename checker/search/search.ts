/**
 * Searches the history of one key for a linearization. It works with any model, and searches independent
 * components of the object separately.
 */
import { type Actions, none, readActions } from '../blocks/actions.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { Allowance } from './budget.ts';
import { type Component, componentsOf, mergeOrders } from './components.ts';
import { Search, type SearchResult } from './depth-first.ts';
import type { Machine } from './machine.ts';
import { ModelMachine, takeEffect } from './model-machine.ts';
import { searchRegister } from './search-register.ts';
import { buildTimeline, type Timeline } from './timeline.ts';

export type { SearchResult } from './depth-first.ts';

/**
 * The search alternates between two orders of trying operations. In each round, it takes this many steps in
 * order of return time, and four times as many in order of call time.
 */
const turn = 20_000;
/**
 * How many steps the first search attempt may waste on backtracking before it gives up. That attempt runs
 * without the model's pruning. Steps count as wasted beyond one per linearized operation.
 */
const fewSteps = 16;
const operationsBetweenPolls = 256;

/**
 * Searches for a linearization. On success, the result's `order` holds operation ids. On failure, its
 * `completing` is the index of an operation, not an id.
 * @param recorded the operations on one key, sorted by call time.
 * @param actions the same operations encoded as register actions, if the caller already has them.
 */
export function search(
  model: Model,
  recorded: readonly Operation[],
  allowance: Allowance,
  actions: Actions | undefined = model.register && readActions(model.register, recorded),
): SearchResult {
  if (model.compact !== undefined) return search(model.compact, recorded, allowance);
  const { settle } = model;
  const operations = settle === undefined ? recorded : settle(recorded);
  if (operations === undefined || model.decide?.(operations) === false)
    return { kind: 'illegal', completing: undefined };
  const result = searchAnyOrder(model, operations, allowance, actions);
  if (result.kind !== 'linearizable') return result;
  return { ...result, order: result.order.map((index) => operations[index]?.id ?? index) };
}

/**
 * Returns only the verdict, without a linearization. Uses the model's `decide` if possible, to avoid a
 * search.
 */
export function hasOrder(
  { decide, ...model }: Model,
  operations: readonly Operation[],
  allowance: Allowance,
): SearchResult['kind'] {
  const decided = decide?.(operations);
  if (decided === undefined) return search(model, operations, allowance).kind;
  return decided === false ? 'illegal' : 'linearizable';
}

/**
 * Finds a linearization of a history that is known to be linearizable. Returns `undefined` if the budget runs
 * out.
 */
export function orderOf(
  { decide: _decide, ...model }: Model,
  operations: readonly Operation[],
  allowance: Allowance,
): readonly number[] | undefined {
  const result = search(model, operations, allowance);
  return result.kind === 'linearizable' ? result.order : undefined;
}

/** Like `search`, but `order` has indices instead of ids. */
function searchAnyOrder(
  model: Model,
  operations: readonly Operation[],
  allowance: Allowance,
  actions?: Actions,
): SearchResult {
  const order = tryCallOrder(model, operations, allowance);
  if (order !== undefined) return { kind: 'linearizable', order };
  const components = componentsOf(model, operations);
  return components === undefined
    ? searchWhole(model, operations, allowance, actions)
    : searchComponents(model, operations, components, allowance);
}

/**
 * Tries the call order, which linearizes most short histories without a search. The call order always
 * respects real time, so only the model can reject it. Operations with an unknown outcome are omitted.
 * @param operations of one partition, sorted by call time.
 * @returns the operation indices, or `undefined` if the model rejects the order or the caller aborts.
 */
function tryCallOrder(
  model: Model,
  operations: readonly Operation[],
  allowance: Allowance,
): readonly number[] | undefined {
  const order: number[] = [];
  let state = model.init();
  for (let index = 0; index < operations.length; index++) {
    // Poll the signal often, because each step may copy a large state.
    if (index % operationsBetweenPolls === 0 && allowance.interrupted() !== undefined) return undefined;
    const operation = operations[index];
    if (operation?.outcome !== 'ok') continue;
    const next = takeEffect(model, state, operation);
    if (next === undefined) return undefined;
    state = next;
    order.push(index);
  }
  return order;
}

function searchWhole(
  model: Model,
  operations: readonly Operation[],
  allowance: Allowance,
  actions?: Actions,
): SearchResult {
  if (model.register !== undefined && actions?.contradiction === none)
    return searchRegister(model.register, operations, actions, allowance);
  const { foresee, settle, ...unprepared } = model;
  const isTriedBefore = foresee !== undefined && settle === undefined;
  let machine = new ModelMachine(isTriedBefore ? unprepared : model, operations);
  const timeline = buildTimeline(operations, machine, 'calls');
  if (isTriedBefore) {
    // Try without the model's pruning (`foresee`) first. With few clients, the search finishes in less time
    // than `foresee` needs to analyze the history.
    const search = new Search(machine, timeline, 'calls');
    for (let steps = 0; steps <= search.explained + fewSteps; steps += fewSteps) {
      const result = allowance.run(search, fewSteps, () => search.bytes);
      if (result !== undefined) return result;
    }
    machine = new ModelMachine(model, operations);
  }
  const result = searchInTurns(machine, operations, allowance, timeline);
  const wasForeseen = result.kind === 'illegal' && (foresee !== undefined || settle !== undefined);
  return wasForeseen ? { kind: 'illegal', completing: undefined } : result;
}

/**
 * Alternates between two searches, one that tries operations in order of call time and one in order of return
 * time (deadline). Each is fast on some histories that are hard for the other.
 * @param timeline the timeline in call order.
 */
function searchInTurns<State>(
  machine: Machine<State>,
  operations: readonly Operation[],
  allowance: Allowance,
  timeline: Timeline,
): SearchResult {
  const byCalls = new Search(machine, timeline, 'calls');
  let byDeadlines: Search<State> | undefined;
  const bytes = () => byCalls.bytes + (byDeadlines?.bytes ?? 0);
  for (;;) {
    const result = allowance.run(byCalls, 4 * turn, bytes);
    if (result !== undefined) return result;
    byDeadlines ??= new Search(machine, buildTimeline(operations, machine, 'deadlines'), 'deadlines');
    const other = allowance.run(byDeadlines, turn, bytes);
    if (other !== undefined) return other;
  }
}

/**
 * Searches each independent component of the object separately. An illegal component does not end the loop,
 * because the result must name the earliest violation, which could be in another component.
 */
function searchComponents(
  model: Model,
  operations: readonly Operation[],
  components: readonly Component[],
  allowance: Allowance,
): SearchResult {
  const orders: (readonly number[])[] = [];
  const illegal: (number | undefined)[] = [];
  let undecided: SearchResult | undefined;
  for (const { indices, operations: component } of components) {
    const result = searchWhole(model, component, allowance);
    switch (result.kind) {
      case 'linearizable':
        orders.push(result.order.map((place) => indices[place] ?? 0));
        break;
      case 'illegal':
        illegal.push(result.completing === undefined ? undefined : indices[result.completing]);
        break;
      case 'undecided':
        undecided ??= result;
    }
  }
  if (illegal.length === 0) {
    return undecided ?? { kind: 'linearizable', order: mergeOrders(orders, operations.length) };
  }
  const completing = undecided === undefined ? firstEnd(operations, illegal) : undefined;
  return { kind: 'illegal', completing };
}

/**
 * Returns the index of the operation that returned first, among `indices`. Returns `undefined` if any of the
 * indices is `undefined`.
 */
function firstEnd(
  operations: readonly Operation[],
  indices: readonly (number | undefined)[],
): number | undefined {
  const foundIndices = indices.filter((index) => index !== undefined);
  if (foundIndices.length < indices.length) return undefined;
  const endOf = (index: number) => operations[index]?.return ?? 0;
  return foundIndices.sort((a, b) => endOf(a) - endOf(b) || a - b)[0];
}
