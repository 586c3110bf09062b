import { expect, test } from '@jest/globals';
import { RunBuilder } from '../testdata/run-builder.ts';
import { linearizableWithoutReads } from './linearizable-writes.ts';

const at = (from: number, node: string, key = 'x') => ({ process: from, node, key, from, to: from + 5 });
const readBack = (fields: object = {}) => ({
  f: 'read-back',
  node: 'n2',
  value: { since: 105e6, keys: 1, unread: 0, asLeader: false, ...fields },
});

test.each<[string, string, (run: RunBuilder) => RunBuilder]>([
  ['passed', 'a follower still lags', (run) => run.read('old', at(120, 'n2'))],
  ['passed', 'a follower has applied nothing', (run) => run.read(null, at(120, 'n2'))],
  [
    'failed',
    'a node has a later write only',
    (run) => run.read('later', at(50, 'n2', 'y')).read('old', at(120, 'n2')),
  ],
  ['failed', 'a node returns a value that nobody wrote', (run) => run.read('other', at(120, 'n2'))],
  [
    'passed',
    'a node has restarted since it had the later write',
    (run) =>
      run
        .read('later', at(50, 'n2', 'y'))
        .life(60, 'n2', 'up', 2)
        .read('old', at(120, 'n2')),
  ],
  [
    'passed',
    'a node catches up between two concurrent reads',
    (run) => run.read('later', at(121, 'n2', 'y')).read('old', { ...at(120, 'n2'), to: 140 }),
  ],
  [
    'passed',
    'a write that timed out reaches the nodes at different times',
    (run) =>
      run
        .write('late', { ...at(40, 'n1'), outcome: 'info' })
        .read('later', at(50, 'n2', 'y'))
        .read('late', at(120, 'n1'))
        .read('new', at(130, 'n2')),
  ],
  [
    'failed',
    'a node has the marker but not a key',
    (run) => run.read(null, at(120, 'n2', 'y')).observe(130, readBack()),
  ],
  [
    'passed',
    'a node has neither the marker nor a key',
    (run) => run.read(null, at(120, 'n2', 'y')).observe(130, readBack({ isBehind: true })),
  ],
  [
    'passed',
    'a node lags in an isolation round, and gets the marker later',
    (run) => run.cutOff(119, ['n1']).read('old', at(120, 'n2')).cutOff(126, []).observe(130, readBack()),
  ],
])('the final reads %s if %s', (outcome, _, add) => {
  const run = new RunBuilder()
    .allUp(0)
    .write('old', at(10, 'n1'))
    .write('new', at(20, 'n1'))
    .write('later', at(30, 'n1', 'y'))
    .phase(100, 'final-reads')
    .read('new', at(110, 'n1'));
  expect(linearizableWithoutReads(add(run).build())).toMatchObject({ outcome });
});
