/**
 * Page script: turns the embedded JSON into operation objects, and assigns each client a row, which is the
 * same for all keys.
 */
export const history = String.raw`
const data = JSON.parse(document.getElementById('data').textContent);

for (const key of data.keys) {
  key.until ??= Infinity;
  key.operations = key.operations.map(([id, process, call, end, outcome, text]) => {
    // The kind selects the colour: the outcome, or the operation's role in a violation.
    const kind = ['ok', 'info', 'fail'][outcome];
    return { id, process, call, end: end ?? Infinity, text, key, kind, isRefused: kind === 'fail' };
  });
  const named = (places) => places.map((place) => key.operations[place]);
  key.order = named(key.order);
  key.order.forEach((operation, place) => { operation.number = place + 1; });
  key.breaking = key.operations[key.breaking];
  key.core = named(key.core);
  for (const operation of named(key.support)) operation.kind = 'support';
  for (const operation of key.core) operation.kind = 'core';
  for (const operation of named(key.bounding)) operation.isBounding = true;
}
const operations = data.keys.flatMap((key) => key.operations).sort((a, b) => a.call - b.call);

// After an unknown outcome a client continues as a new process, which reuses a lane that was freed that way.
const lastOf = new Map(operations.map((operation) => [operation.process, operation]));
const laneOf = new Map();
const freeAfter = [];
for (const { process, call } of operations) {
  if (laneOf.has(process)) continue;
  const free = freeAfter.findIndex((position) => position < call);
  const lane = free < 0 ? freeAfter.length : free;
  const last = lastOf.get(process);
  freeAfter[lane] = last.end === Infinity ? last.call : Infinity;
  laneOf.set(process, lane);
}
const processesByLane = [...laneOf.keys()].sort((a, b) => a - b);
const lanesByProcess = [...new Set(processesByLane.map((process) => laneOf.get(process)))];
for (const key of data.keys) {
  const lanes = Map.groupBy(key.operations, ({ process }) => laneOf.get(process));
  key.lanes = lanesByProcess.flatMap((lane) => (lanes.has(lane) ? [lanes.get(lane)] : []));
}
`;
