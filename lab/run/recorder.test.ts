import { expect, test } from '@jest/globals';
import { Recorder, type HistorySink } from './recorder.ts';

const unread: HistorySink = { append: () => undefined, close: () => Promise.resolve() };
const sink: HistorySink = { ...unread, read: () => Promise.resolve({ events: [] }) };
const of = { process: 1, key: 'k', node: 'n1' } as const;

function fed(into: HistorySink): Recorder {
  const recorder = new Recorder(() => 0, into);
  recorder.enter('faults');
  recorder.record({ ...of, process: 0, type: 'invoke', f: 'read', value: null });
  for (let at = 0; at < 150_000; at += 1) {
    recorder.record({ ...of, type: 'invoke', f: 'read', value: null });
    recorder.record({ ...of, type: 'ok', f: 'read', value: null });
  }
  return recorder;
}

test('a long run keeps only recent events, state changes and pending operations in memory', () => {
  const recorder = fed(sink);
  expect(recorder.hasAll).toBe(false);
  expect(recorder.events.length).toBeLessThan(210_000);
  expect(recorder.events.slice(0, 2)).toMatchObject([{ f: 'phase' }, { process: 0, type: 'invoke' }]);
  expect(recorder.events.at(-1)).toMatchObject({ index: 300_001 });
});

test('all events stay in memory if the sink cannot be read back', () => {
  expect(fed(unread).events).toHaveLength(300_002);
});
