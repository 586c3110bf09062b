/** Searches one key for a linearization, under any model, and its components one by one. */
import { type Actions, none, readActions } from '../blocks/actions.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { Allowance } from './budget.ts';
import { type Component, componentsOf, mergeOrders } from './components.ts';
import { Search, type SearchResult } from './depth-first.ts';
import type { Machine } from './machine.ts';
import { ModelMachine, takeEffect } from './model-machine.ts';
import { RegisterMachine } from './register-machine.ts';
import { layOut, type Timeline } from './timeline.ts';

export type { SearchResult } from './depth-first.ts';

/** The two orders take turns: this many steps by deadlines, and four times as many by calls. */
const turn = 20_000;
/** An order that is found without turning back takes one step for each return, and few more. */
const fewSteps = 16;
const operationsBetweenLooks = 256;

/**
 * @param recorded the operations of one partition, by call.
 * @param actions the operations as a register's, if they were read already.
 * @returns an order in ids; the completing operation as its index.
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

/** Only whether there is an order, which some models know without a search. */
export function hasOrder(
  { decide, ...model }: Model,
  operations: readonly Operation[],
  allowance: Allowance,
): SearchResult['kind'] {
  const decided = decide?.(operations);
  if (decided === undefined) return search(model, operations, allowance).kind;
  return decided === false ? 'illegal' : 'linearizable';
}

/** The ids in an order, for operations that are known to have one; `undefined` if the allowance ends first. */
export function orderOf(
  { decide: _decide, ...model }: Model,
  operations: readonly Operation[],
  allowance: Allowance,
): readonly number[] | undefined {
  const result = search(model, operations, allowance);
  return result.kind === 'linearizable' ? result.order : undefined;
}

/** As `search`, with an order in indices. */
function searchAnyOrder(
  model: Model,
  operations: readonly Operation[],
  allowance: Allowance,
  actions?: Actions,
): SearchResult {
  const order = inOrderOfCalls(model, operations, allowance);
  if (order !== undefined) return { kind: 'linearizable', order };
  const components = componentsOf(model, operations);
  return components === undefined
    ? searchWhole(model, operations, allowance, actions)
    : searchComponents(model, operations, components, allowance);
}

/**
 * The first order to try: most histories of a few operations need no search behind it.
 * The operations in the order of their calls, if that explains every answer; those of unknown outcome have no
 * effect there. No operation was called before one that had ended, so any such order is a linearization.
 * @param operations of one partition, by call.
 * @returns their indices; `undefined` too if the caller stops the check.
 */
function inOrderOfCalls(
  model: Model,
  operations: readonly Operation[],
  allowance: Allowance,
): readonly number[] | undefined {
  const order: number[] = [];
  let state = model.init();
  for (let index = 0; index < operations.length; index++) {
    // Each step may copy a large state.
    if (index % operationsBetweenLooks === 0 && allowance.interrupted() !== undefined) return undefined;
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
  if (actions?.contradiction === none)
    return searchInTurns(new RegisterMachine(actions), operations, allowance);
  const { foresee, settle, ...unprepared } = model;
  const isTriedBefore = foresee !== undefined && settle === undefined;
  let machine = new ModelMachine(isTriedBefore ? unprepared : model, operations);
  const timeline = layOut(operations, machine, 'calls');
  if (isTriedBefore) {
    // With few clients there is an order before all is foreseen.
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
 * Searches by calls and by deadlines in turns: each order is quick on some histories that are hard for the
 * other.
 * @param timeline by calls. Without it the search is by deadlines alone.
 */
function searchInTurns<State>(
  machine: Machine<State>,
  operations: readonly Operation[],
  allowance: Allowance,
  timeline?: Timeline,
): SearchResult {
  const byCalls = timeline && new Search(machine, timeline, 'calls');
  let byDeadlines: Search<State> | undefined;
  const bytes = () => (byCalls?.bytes ?? 0) + (byDeadlines?.bytes ?? 0);
  for (;;) {
    const result = byCalls && allowance.run(byCalls, 4 * turn, bytes);
    if (result !== undefined) return result;
    byDeadlines ??= new Search(machine, layOut(operations, machine, 'deadlines'), 'deadlines');
    const other = allowance.run(byDeadlines, turn, bytes);
    if (other !== undefined) return other;
  }
}

/**
 * Searches each component by itself. It searches all of them even if one is illegal, since another may have
 * broken earlier.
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
  for (const { indices, operations: its } of components) {
    const result = searchWhole(model, its, allowance);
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

/** The one that ended first, as the search would come to it, if all are known. */
function firstEnd(
  operations: readonly Operation[],
  indices: readonly (number | undefined)[],
): number | undefined {
  const foundIndices = indices.filter((index) => index !== undefined);
  if (foundIndices.length < indices.length) return undefined;
  const endOf = (index: number) => operations[index]?.return ?? 0;
  return foundIndices.sort((a, b) => endOf(a) - endOf(b) || a - b)[0];
}
