import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { checkOperations } from '../check.ts';
import { chance, type Draw, seededDraw } from '../testing/draw.ts';
import { simulate } from '../testing/simulated-history.ts';
import { initialNumber, type RegisterOperation, smallHistory } from '../testing/small-history.ts';
import { casRegister } from '../models/register.ts';
import { Monitor } from './monitor.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectError } = goldenFile(import.meta.dirname, 'monitor');
const model = casRegister<number>({ initial: initialNumber });

interface Event {
  readonly position: number;
  readonly operation: RegisterOperation;
  readonly type: 'call' | 'end';
}

/**
 * Returns the call and completion events in time order, with calls first at equal times. An operation with an
 * unknown outcome completes at a random time after its call. However, `neverPercent` percent of those
 * operations never complete.
 */
function eventsOf(history: readonly RegisterOperation[], draw: Draw, neverPercent = 0): Event[] {
  const last = Math.max(...history.map(({ call }) => call)) + 1;
  return history
    .flatMap((operation): Event[] => {
      const end =
        operation.outcome === 'ok' ? operation.return : operation.call + draw(Math.min(last, 50)) + 0.5;
      const called: Event = { position: operation.call, operation, type: 'call' };
      const never = operation.outcome === 'info' && chance(draw, neverPercent);
      return never ? [called] : [called, { position: end, operation, type: 'end' }];
    })
    .sort((a, b) => a.position - b.position || Number(a.type === 'end') - Number(b.type === 'end'));
}

/** Returns the history that these events describe. Operations that are still open get an unknown outcome. */
function prefix(events: readonly Event[]): RegisterOperation[] {
  const ended = new Set(events.filter(({ type }) => type === 'end').map(({ operation }) => operation.id));
  return events
    .filter(({ type }) => type === 'call')
    .map(({ operation }) =>
      ended.has(operation.id)
        ? operation
        : { ...operation, outcome: 'info', output: undefined, return: Infinity },
    );
}

function feed(monitor: Monitor<number, RegisterOperation['input'], object>, { operation, type }: Event) {
  if (type === 'call') return monitor.invoke(operation.id, operation.input);
  return monitor.complete(operation.id, operation.outcome, operation.output);
}

test('after every event, the monitor agrees with an offline check of the history so far', async () => {
  let decided = 0;
  let illegal = 0;
  await fc.assert(
    fc.property(fc.gen(), (generate) => {
      const draw: Draw = (below) => generate(fc.nat, { max: below - 1 });
      const events = eventsOf(smallHistory(draw, 9), draw, 50);
      const monitor = new Monitor(model);
      for (const [index, event] of events.entries()) {
        const { verdict } = feed(monitor, event);
        if (verdict === 'undecided') return;
        decided++;
        const expected = checkOperations(model, prefix(events.slice(0, index + 1))).verdict;
        expect({ index, verdict }).toEqual({ index, verdict: expected });
        if (verdict === 'illegal') {
          illegal++;
          return;
        }
      }
    }),
    { numRuns: 3_000 },
  );
  // Make sure that the test checked enough histories, including illegal ones, to be meaningful.
  expect(decided).toBeGreaterThan(5_000);
  expect(illegal).toBeGreaterThan(500);
});

describe('on long histories', () => {
  test('memory use stays bounded', () => {
    for (const infoPercent of [0, 1]) {
      const history = simulate(seededDraw(11), { operations: 30_000, clients: 10, infoPercent });
      const monitor = new Monitor(model);
      let most = 0;
      for (const event of eventsOf(history, seededDraw(1))) {
        feed(monitor, event);
        most = Math.max(most, monitor.remembered);
      }
      expect(monitor.verdict).toEqual({ verdict: 'linearizable' });
      const unseen = history.filter(({ outcome, input }) => outcome === 'info' && input.f !== 'read').length;
      expect(most).toBeLessThan(200 + unseen);
    }
  });

  test('a stale read is reported when it returns, and the verdict is final', () => {
    const history = simulate(seededDraw(12), { operations: 5_000, clients: 5 });
    const reads = history.filter(({ input }) => input.f === 'read');
    const wrong = reads[1_000];
    const planted = history.map((each) => (each === wrong ? { ...each, output: reads[900]?.output } : each));
    expect(checkOperations(model, planted).verdict).toBe('illegal');
    const monitor = new Monitor(model);
    for (const event of eventsOf(planted, seededDraw(1))) {
      const { verdict } = feed(monitor, event);
      const isAfter = event.position >= (wrong?.return ?? 0);
      expect(verdict).toBe(isAfter ? 'illegal' : 'linearizable');
    }
    expect(monitor.verdict).toEqual({ verdict: 'illegal', key: 'x', completing: wrong?.id });
  });
});

describe('on many keys', () => {
  /** Runs ten concurrent writes on one key. */
  const round = (monitor: Monitor<number, RegisterOperation['input'], object>, key: string, id: number) => {
    for (let write = 0; write < 10; write++)
      monitor.invoke(id + write, { f: 'write', key, value: id + write });
    for (let write = 0; write < 10; write++) monitor.complete(id + write, 'ok', {});
  };

  test('an idle key retains only its current value', () => {
    const monitor = new Monitor(model);
    const keys = 50;
    // While this read is open, the monitor cannot discard anything.
    const slow = 900_000;
    monitor.invoke(slow, { f: 'read', key: 'other' });
    for (let key = 0; key < keys; key++) round(monitor, `k${key}`, key * 100 + 1);
    for (let key = 0; key < keys; key++) {
      const id = 200_000 + key;
      monitor.invoke(id, { f: 'read', key: `k${key}` });
      monitor.complete(id, 'ok', { value: key * 100 + 1 });
    }
    const whileOpen = monitor.remembered;
    monitor.complete(slow, 'ok', { value: initialNumber });
    for (let id = 300_000; id < 300_000 + keys * 3; id++) {
      monitor.invoke(id, { f: 'read', key: 'other' });
      monitor.complete(id, 'ok', { value: initialNumber });
    }
    expect(monitor.verdict).toEqual({ verdict: 'linearizable' });
    expect(whileOpen).toBeGreaterThan(keys * 10);
    // The monitor should retain only two entries per key: one for the current value, and one for the times of
    // the operations on that value.
    expect(monitor.remembered).toBeLessThanOrEqual((keys + 1) * 2);
  });

  test('a violation is reported immediately, with its key', () => {
    const monitor = new Monitor(model);
    for (let key = 0; key < 5; key++) round(monitor, `k${key}`, key * 100 + 1);
    monitor.invoke(9_000, { f: 'read', key: 'k3' });
    expect(monitor.complete(9_000, 'ok', { value: 401 })).toEqual({
      verdict: 'illegal',
      key: 'k3',
      completing: 9_000,
    });
  });
});

test('rewriting a value makes the verdict undecided only while the old write may still be observed', () => {
  const monitor = new Monitor(model);
  const write = (id: number, value: number) => {
    monitor.invoke(id, { f: 'write', key: 'x', value });
    return monitor.complete(id, 'ok', {}).verdict;
  };
  expect([write(1, 5), write(2, 6), write(3, 5)]).toEqual(['linearizable', 'linearizable', 'linearizable']);
  monitor.invoke(4, { f: 'read', key: 'x' });
  expect([write(5, 7), write(6, 5)]).toEqual(['linearizable', 'undecided']);
  expect(monitor.verdict).toMatchObject({ key: 'x', reason: expect.stringContaining('operation 6') });
});

test('misuse is an error', () => {
  const monitor = new Monitor(model);
  monitor.invoke(1, { f: 'read', key: 'x' });
  expectError(() => monitor.invoke(1, { f: 'read', key: 'x' }), 'repeated-id', 'Operation 1');
  expectError(() => monitor.complete(2, 'info'), 'bad-position', 'Operation 2');
  const { register: _, ...other } = model;
  expectError(() => new Monitor(other), 'TypeError', 'RecordingMonitor');
});

test('a rewritten value is not confused with its earlier occurrence', () => {
  const monitor = new Monitor(model);
  const swaps = [
    [0, 1],
    [1, 0],
    [0, 0],
    [0, 2],
  ] as const;
  for (const [id, [from, to]] of swaps.entries()) {
    monitor.invoke(id, { f: 'cas', key: 'x', from, to });
    monitor.complete(id, 'ok', { swapped: true });
  }
  expect(monitor.verdict.verdict).toBe('linearizable');
});
