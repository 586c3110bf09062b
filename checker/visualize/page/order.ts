/** The order that was found: the time at which each operation takes effect, and the state from there on. */
export const order = String.raw`
/**
 * Operations take effect as early as the order allows, after the latest call so far. Those that do so after the
 * same call share the time up to the next event.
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

/** All operations of a key in the order in which arrow keys lead through them: those without a place are last. */
for (const key of data.keys) {
  key.sequence = [...key.order, ...key.operations.filter(({ number }) => number === undefined)];
}

/** The places of the order after which the state is another, each with the time. The first is the beginning. */
for (const key of data.keys) {
  key.turns = key.states ? [{ place: 0, point: -Infinity }] : [];
  key.states?.changes.forEach((change, place) => {
    if (change) key.turns.push({ place: place + 1, point: key.order[place].point });
  });
  key.remembered = [key.states?.initial];
  // If states are long, the page has only the first of them.
  key.statesUntil = key.order[key.states?.changes.length]?.point ?? key.until;
}

const betweenRemembered = 64;

/** The state after this many operations of the order, as far as it is known. */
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
