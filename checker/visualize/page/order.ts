/** Page script: computes the linearization point of each operation and the state that follows it. */
export const order = String.raw`
/**
 * Each linearization point is as early as possible, just after the latest call so far. Operations that follow
 * the same call are spread evenly up to the next event.
 */
for (const { order, operations } of data.keys) {
  const events = Float64Array.from(operations.flatMap(({ call, end }) => [call, end])).sort();
  let event = 0, latest = -Infinity;
  for (let place = 0; place < order.length; ) {
    latest = Math.max(latest, order[place].call);
    let next = place + 1;
    while (order[next]?.call <= latest) next++;
    while (events[event] <= latest) event++;
    const room = Number.isFinite(events[event]) ? events[event] - latest : 0;
    for (const first = place; place < next; place++) {
      order[place].point = latest + (room * (place - first + 1)) / (next - first + 1);
    }
  }
}

/** The order in which the arrow keys visit a key's operations. Those not in the linearization come last. */
for (const key of data.keys) {
  key.sequence = [...key.order, ...key.operations.filter(({ number }) => number === undefined)];
}

/**
 * The linearization steps at which the state changes, with their times. The first entry is the initial state.
 */
for (const key of data.keys) {
  key.turns = key.states ? [{ place: 0, point: -Infinity }] : [];
  key.states?.changes.forEach((change, place) => {
    if (change) key.turns.push({ place: place + 1, point: key.order[place].point });
  });
  key.remembered = [key.states?.initial];
  // If the states are large, the page contains only the first ones.
  key.statesUntil = key.order[key.states?.changes.length]?.point ?? key.until;
}

const betweenRemembered = 64;

/**
 * Returns the state after this many linearized operations, by applying differences to a cached checkpoint.
 */
function stateAfter({ remembered, states }, place) {
  const last = Math.min(Math.floor(place / betweenRemembered), remembered.length - 1);
  let text = remembered[last];
  for (let done = last * betweenRemembered; done < place; ) {
    const change = states.changes[done++];
    if (change) text = text.slice(0, change[0]) + change[2] + text.slice(text.length - change[1]);
    if (done === remembered.length * betweenRemembered) remembered.push(text);
  }
  return text;
}
`;
