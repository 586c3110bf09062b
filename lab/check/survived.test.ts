import { expect, test } from '@jest/globals';
import { describeSurvived, survivedIn } from './survived.ts';
import { RunBuilder } from './testdata/run-builder.ts';

test('counts each node that a fault hit, and no fault that was skipped', () => {
  const isolate = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'close' } as const;
  const facts = new RunBuilder()
    .step(100, 200, 'a', isolate, { nodes: ['n1'] })
    .stage(300, 'b', 'skipped', isolate, { reason: 'there is no leader' })
    .step(400, 500, 'c', { kind: 'kill', target: 'all' }, { nodes: ['n1', 'n2', 'n3'] })
    .step(600, 700, 'd', { kind: 'power-cut', target: 'n2' }, { nodes: ['n2'] })
    .build();
  expect(describeSurvived(survivedIn(facts))).toBe(
    '1 partition, 3 crashes, 1 power cut, 0 elections, 0 membership changes, 0 snapshot installs',
  );
});
