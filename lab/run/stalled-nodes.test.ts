import { expect, test } from '@jest/globals';
import { RunBuilder } from '../check/testdata/run-builder.ts';
import { stalledNodes } from './stalled-nodes.ts';

const pause = { kind: 'pause', target: 'leader' } as const;
/** Builds a run in which all nodes report a status at 1 s, and only n2 and n3 report again at 9.9 s. */
const run = (): RunBuilder =>
  ['n1', 'n2', 'n3'].reduce(
    (built, node) => built.status(1_000, node, {}).status(node === 'n1' ? 1_000 : 9_900, node, {}),
    new RunBuilder().allUp(100),
  );
const stalledAt10s = (built: RunBuilder): readonly string[] =>
  stalledNodes(built.build().history, ['n1', 'n2', 'n3'], 10e9);

test('a running node that has not responded for several seconds is stalled', () => {
  expect(stalledAt10s(run())).toEqual(['n1']);
});

test('a node that is down or paused is not stalled', () => {
  expect(stalledNodes(run().build().history, ['n2', 'n3'], 10e9)).toEqual([]);
});

test('a node that served a client, was just resumed or was just restarted is not stalled', () => {
  expect(stalledAt10s(run().write('v', { process: 1, node: 'n1', from: 9_000, to: 9_500 }))).toEqual([]);
  expect(stalledAt10s(run().step(2_000, 9_500, 'p', pause, { nodes: ['n1'] }))).toEqual([]);
  expect(stalledAt10s(run().life(9_500, 'n1', 'up', 2))).toEqual([]);
});

test('an administrative request does not count as a response', () => {
  expect(stalledAt10s(run().transfer(9_500, 'n2'))).toEqual(['n1']);
});

test('a node is not stalled if stalls of the lab explain its silence', () => {
  expect(stalledAt10s(run().lag(5_500, 4_400).lag(9_900, 4_300))).toEqual([]);
});
