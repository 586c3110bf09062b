import { expect, test } from '@jest/globals';
import type { ListValue } from '../models/list-append.ts';
import { stack, type StackInput, type StackOutput } from '../models/stack.ts';
import { RecordingMonitor } from './recording-monitor.ts';

const key = 'x';

/** Pushes and pops one element per round, reusing the same two ids. */
function play(monitor: RecordingMonitor<readonly ListValue[], StackInput, StackOutput>, rounds: number) {
  for (let round = 0; round < rounds; round++) {
    monitor.invoke(1, { f: 'push', key, value: round });
    monitor.invoke(2, { f: 'pop', key });
    monitor.complete(1, 'ok', {});
    monitor.complete(2, 'ok', { value: round });
  }
}

test('reports a violation in a long history automatically, with the operation that caused it', () => {
  const monitor = new RecordingMonitor(stack());
  play(monitor, 300);
  monitor.invoke(7, { f: 'pop', key });
  monitor.complete(7, 'ok', { value: 12 });
  play(monitor, 300);
  expect(monitor.invoke(8, { f: 'pop', key })).toEqual({ verdict: 'illegal', key, completing: 7 });
});

test('checks all events so far when the verdict is read', () => {
  const monitor = new RecordingMonitor(stack());
  monitor.invoke(1, { f: 'pop', key });
  monitor.invoke(2, { f: 'push', key, value: 5 });
  expect(monitor.complete(1, 'ok', { value: 5 })).toEqual({ verdict: 'linearizable' });
  expect(monitor.verdict).toEqual({ verdict: 'linearizable' });
  monitor.invoke(1, { f: 'pop', key });
  monitor.complete(1, 'ok', { value: 5 });
  expect(monitor.verdict).toEqual({ verdict: 'illegal', key, completing: 1 });
});

test('rejects events that do not pair up', () => {
  const monitor = new RecordingMonitor(stack());
  monitor.invoke(1, { f: 'pop', key });
  expect(() => monitor.invoke(1, { f: 'pop', key })).toThrow(
    expect.objectContaining({ code: 'repeated-id' }),
  );
  expect(() => monitor.complete(2, 'ok', {})).toThrow(expect.objectContaining({ code: 'bad-position' }));
});
