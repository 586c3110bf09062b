import { expect, test } from '@jest/globals';
import { fieldsAfter, writesUntil } from '../../formats/recording/fields.ts';
import type { RecordedEvent } from '../../formats/recording/recording.ts';
import { buildRecording, withMark } from './build-recording.ts';

function tick(node: string, more: Partial<RecordedEvent> = {}): RecordedEvent {
  return { node, atNs: 0, input: { kind: 'timer' }, lines: [], writes: [], outputs: [], prints: [], ...more };
}

test('joins only those idle timers of a node that ran the same lines', () => {
  const lines = [{ file: 'raft.ts', line: 3, depth: 0 }];
  const { events } = buildRecording(
    [],
    [tick('n1'), tick('n2'), tick('n1'), tick('n1', { lines }), tick('n2', { prints: ['x'] })],
  );
  expect(events.map(({ node, repeats = 1 }) => `${node} ${repeats}`)).toEqual([
    'n2 1',
    'n1 2',
    'n1 1',
    'n2 1',
  ]);
});

test('a long recording keeps the marked event, and the fields that earlier events wrote', () => {
  const all = Array.from({ length: 5_000 }, (_, value) =>
    tick('n1', { writes: [{ path: [value === 1 ? 'early' : 'count'], value }] }),
  );
  const recording = withMark(buildRecording([], all), { event: 3_000, values: [] });
  expect(recording.events).toHaveLength(2_000);
  expect(fieldsAfter(writesUntil(recording, 'n1', recording.mark ?? { event: 0 }))).toEqual({
    early: 1,
    count: 3_000,
  });
});
