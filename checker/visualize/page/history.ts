/**
 * Turns the embedded JSON into operation objects, and assigns each client a row, which is the
 * same for all keys.
 */
import type { outcomeNumbers } from '../../blocks/actions.ts';
import type { Outcome } from '../../operation.ts';
import type { KeyData } from '../key-data.ts';
import type { PageData } from '../visualize-history.ts';
import { byId } from './elements.ts';
import type { Bar, Key } from './key.ts';
import { placePoints, turnsOf } from './order.ts';

const outcomes: { [Name in Outcome as (typeof outcomeNumbers)[Name]]: Name } = ['ok', 'info', 'fail'];

function unpackKey(packed: KeyData): Key {
  const key: Key = {
    ...packed,
    until: packed.until ?? Infinity,
    operations: [],
    order: [],
    core: [],
    breaking: undefined,
    lanes: [],
    sequence: [],
    turns: [],
    remembered: [packed.states?.initial ?? ''],
  };
  key.operations = packed.operations.map(([id, process, call, end, outcome, text]) => {
    const kind = outcomes[outcome];
    return { id, process, call, end: end ?? Infinity, text, key, kind, isRefused: kind === 'fail' };
  });
  const named = (places: readonly number[]): Bar[] => places.flatMap((place) => key.operations[place] ?? []);
  key.order = named(packed.order);
  for (const [place, operation] of key.order.entries()) operation.number = place + 1;
  if (packed.breaking !== undefined) key.breaking = key.operations[packed.breaking];
  key.core = named(packed.core);
  for (const operation of named(packed.support)) operation.kind = 'support';
  for (const operation of key.core) operation.kind = 'core';
  for (const operation of named(packed.bounding)) operation.isBounding = true;
  key.sequence = [...key.order, ...key.operations.filter(({ number }) => number === undefined)];
  placePoints(key);
  key.turns = turnsOf(key);
  return key;
}

const embedded = JSON.parse(byId('data', HTMLScriptElement).text) as PageData;
export const data = {
  ...embedded,
  keys: embedded.keys.map(unpackKey),
  annotations: embedded.annotations.map((each) => ({
    ...each,
    from: each.from ?? -Infinity,
    to: each.to ?? Infinity,
  })),
};
export const operations = data.keys.flatMap((key) => key.operations).sort((a, b) => a.call - b.call);

// After an unknown outcome a client continues as a new process, which reuses a lane that was freed that way.
const lastOf = new Map(operations.map((operation) => [operation.process, operation]));
const laneOf = new Map<number, number>();
const freeAfter: number[] = [];
for (const { process, call } of operations) {
  if (laneOf.has(process)) continue;
  const free = freeAfter.findIndex((position) => position < call);
  const lane = free < 0 ? freeAfter.length : free;
  const last = lastOf.get(process);
  freeAfter[lane] = last?.end === Infinity ? last.call : Infinity;
  laneOf.set(process, lane);
}
const processesByLane = [...laneOf.keys()].sort((a, b) => a - b);
const lanesByProcess = [...new Set(processesByLane.map((process) => laneOf.get(process)))];
for (const key of data.keys) {
  const lanes = Map.groupBy(key.operations, ({ process }) => laneOf.get(process));
  key.lanes = lanesByProcess.map((lane) => lanes.get(lane)).filter((lane) => lane !== undefined);
}
