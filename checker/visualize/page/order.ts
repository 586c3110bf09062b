/** Computes the linearization point of each operation and the state that follows it. */
import type { Key } from './key.ts';

/**
 * Each linearization point is as early as possible, just after the latest call so far. Operations that follow
 * the same call are spread evenly up to the next event.
 */
export function placePoints({ order, operations }: Key): void {
  const events = Float64Array.from(operations.flatMap(({ call, end }) => [call, end])).sort();
  let event = 0,
    latest = -Infinity;
  for (let place = 0; place < order.length;) {
    latest = Math.max(latest, order[place]?.call ?? latest);
    let next = place + 1;
    while ((order[next]?.call ?? Infinity) <= latest) next++;
    while ((events[event] ?? Infinity) <= latest) event++;
    const until = events[event] ?? Infinity;
    const room = until < Infinity ? until - latest : 0;
    const group = order.slice(place, next);
    for (const [at, operation] of group.entries())
      operation.point = latest + (room * (at + 1)) / (group.length + 1);
    place = next;
  }
}

export function turnsOf({ states, order }: Key): Key['turns'] {
  if (!states) return [];
  const changes = order.flatMap(({ call, point = call }, place) =>
    states.changes[place] ? { place: place + 1, point } : [],
  );
  return [{ place: 0, point: -Infinity }, ...changes];
}

/** Returns the time at which the known states end. If they are large, the page contains only the first ones. */
export function endOfStates({ states, order, until }: Key): number {
  return (states && order[states.changes.length]?.point) ?? until;
}

const betweenRemembered = 64;

/**
 * Returns the state after this many linearized operations, by applying differences to a cached checkpoint.
 */
export function stateAfter({ remembered, states }: Key, place: number): string {
  const last = Math.min(Math.floor(place / betweenRemembered), remembered.length - 1);
  let text = remembered[last] ?? '';
  for (let done = last * betweenRemembered; done < place;) {
    const change = states?.changes[done];
    done++;
    if (change) text = text.slice(0, change[0]) + change[2] + text.slice(text.length - change[1]);
    if (done === remembered.length * betweenRemembered) remembered.push(text);
  }
  return text;
}
