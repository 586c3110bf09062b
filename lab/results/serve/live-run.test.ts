import { expect, test } from '@jest/globals';
import { cutBetween, RunBuilder } from '../../check/testdata/run-builder.ts';
import { LiveRun } from './live-run.ts';

const builder = () => new RunBuilder().phase(0, 'start').allUp(10).phase(20, 'faults');

function seen(run: RunBuilder): LiveRun {
  const { plan, history } = run.build();
  const live = new LiveRun(plan);
  for (const event of history) live.see(event);
  return live;
}

test('shows a link as cut only while a partition is active, and never for added latency', () => {
  const isolate = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'hold' } as const;
  const slow = { kind: 'latency', target: 'n2', latencyMs: 9, jitterMs: 0 } as const;
  const flow = { from: 'n2', to: 'n3' };
  const run = builder()
    .stage(30, 'a', 'in-force', isolate, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2']) })
    .stage(31, 'b', 'in-force', slow, {
      nodes: ['n2'],
      rules: [{ flow, effect: { kind: 'latency', latencyMs: 9, jitterMs: 0 } }],
    });
  expect(seen(run).moment.cuts).toHaveLength(2);
  expect(seen(run.stage(40, 'a', 'over', isolate, { nodes: ['n1'] })).moment.cuts).toEqual([]);
  expect(seen(run.cutOff(50, ['n3'])).moment.cuts).toEqual([
    { from: 'n3', to: 'n1' },
    { from: 'n3', to: 'n2' },
  ]);
});

test('a node is shown as paused until it is resumed, and stays down if it was killed meanwhile', () => {
  const pause = { kind: 'pause', target: 'n1' } as const;
  const run = builder().stage(30, 'a', 'in-force', pause, { nodes: ['n1', 'n2'] });
  const states = () => seen(run).moment.nodes.map(({ state }) => state);
  expect(states()).toEqual(['paused', 'paused', 'up']);
  run.life(40, 'n2', 'down', 1).stage(50, 'a', 'over', pause, { nodes: ['n1', 'n2'] });
  expect(states()).toEqual(['up', 'down', 'up']);
});
