import { expect, test } from '@jest/globals';
import { RunBuilder } from '../../../check/testdata/run-builder.ts';
import { timelineData } from '../timeline-data.ts';
import { nodeAt } from './nodes.ts';

const voters = ['n1', 'n2', 'n3'];
const indexes = { commitIndex: 7, appliedIndex: 6, lastLogIndex: 9, snapshotIndex: 4 };
const run = new RunBuilder()
  .allUp(0)
  .status(100, 'n1', { role: 'leader', term: 2, leader: 'n1', ...indexes, voters, learners: ['n4'] })
  .status(100, 'n2', { term: 2, leader: 'n1', voters })
  .step(200, 300, 'pause-1', { kind: 'pause', target: 'n1' }, { nodes: ['n1'] })
  .life(400, 'n1', 'down', 1)
  .life(500, 'n1', 'up', 2)
  .status(600, 'n1', { term: 3, leader: null }, { life: 2 })
  .phase(700, 'stop')
  .build();
const data = timelineData(run, []);
const at = (node: number, ms: number) => nodeAt(data, node, ms * 1_000);

test('shows a node’s latest status until the node is paused, goes down or reports a new status', () => {
  const status = { term: 2, leader: 'n1', commit: 7, applied: 6, last: 9, snapshot: 4 };
  expect(at(0, 50)).toEqual({ state: 'no response' });
  expect(at(0, 150)).toMatchObject({ state: 'leader', ...status });
  expect(at(0, 250)).toMatchObject({ state: 'paused', ...status });
  expect(at(0, 450)).toEqual({ state: 'down' });
  // The node is up again, but its status from before the restart is out of date.
  expect(at(0, 550)).toEqual({ state: 'no response' });
  expect(at(0, 650)).toMatchObject({ state: 'follower', term: 3, leader: null, commit: null, voters: null });
});

test('lists the voters, with the learners in parentheses', () => {
  expect([0, 1].map((node) => at(node, 150).voters)).toEqual(['n1 n2 n3 (n4)', 'n1 n2 n3']);
});
