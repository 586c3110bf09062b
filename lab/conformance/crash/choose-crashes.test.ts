import { expect, test } from '@jest/globals';
import type { Position } from '../../check/invariants/term-log.ts';
import { RecordBuilder } from '../../disks/testdata/record-builder.ts';
import { FakeLog } from '../harness/fake-log.ts';
import { crashesOf, faultsOf, sampleEveryClass } from './choose-crashes.ts';
import type { CrashMoment } from './moments.ts';

/** Returns, for each crash in which the log still has its first content, the entry that the node must keep. */
async function owedWithOldLog(record: RecordBuilder, from: number, ...acks: [number, Position][]) {
  const moments = acks.map(([position, acknowledged], at): CrashMoment => {
    return { position, acknowledged, atMs: at, messageCount: at, log: new FakeLog(), grant: undefined };
  });
  const crashes = await crashesOf({ record, moments, points: { from, to: record.end } }, () =>
    Promise.resolve(),
  );
  const old = crashes.filter(({ directory }) => directory.read('log')?.toString() === 'old');
  return old.map(({ moment }) => moment.acknowledged?.index).toSorted();
}

const [first, second] = [
  { index: 1, term: 20 },
  { index: 2, term: 20 },
];

test('a crash is checked only against what the node had acknowledged before it', async () => {
  const record = new RecordBuilder().store('log', 'old');
  const from = record.end;
  record.write('log', 'new').flush('log');
  expect(await owedWithOldLog(record, from, [from, first], [from + 2, second])).toEqual([1]);
  expect(await owedWithOldLog(record, from, [from, first], [from + 1, second])).toEqual([2]);
});

test('a leader that replaces an entry later does not excuse its earlier loss', async () => {
  const record = new RecordBuilder().store('log', 'old');
  const from = record.end;
  record.write('log', 'new');
  expect(await owedWithOldLog(record, from, [from, first], [from + 1, second], [from + 1, first])).toEqual([
    1, 2,
  ]);
});

test('faults affect each file of each script before they affect any of them twice', () => {
  const record = new RecordBuilder().store('log', 'old');
  const actions = [
    { from: record.end, to: record.write('log', 'a').write('log', 'b').flush('log').end },
    { from: record.end, to: record.write('log', 'c').store('snapshot-7', 'd').end },
  ];
  expect(faultsOf({ record, actions }, ['failed-write']).map(({ script, nth }) => [script, nth])).toEqual([
    [1, 2],
    [1, 1],
    [0, 1],
    [0, 2],
  ]);
  expect(faultsOf({ record, actions }, ['failed-flush'])).toHaveLength(3);
});

test('a sample has the likeliest items, and one of every other class', () => {
  expect(sampleEveryClass(['a1', 'a2', 'a3', 'b1', 'b2', 'c1'], 2, (item) => item[0])).toEqual([
    'a1',
    'a2',
    'b1',
    'c1',
  ]);
});
