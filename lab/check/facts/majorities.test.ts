import { describe, expect, test } from '@jest/globals';
import type { Fault } from '../../formats/plan/plan.ts';
import { cutBetween, RunBuilder } from '../testdata/run-builder.ts';
import { servingIntervals } from './majorities.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const base = () =>
  new RunBuilder({ nodes, voters: nodes }).allUp(1).phase(100, 'faults').phase(10_000, 'heal');
const isolate: Fault = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'black-hole' };

function intervals(run: RunBuilder): string[] {
  return servingIntervals(run.build()).map(
    (interval) => `${interval.nodes.join('+')} ${interval.fromNs / 1e6}-${interval.toNs / 1e6}`,
  );
}

describe('intervals in which a majority must serve requests', () => {
  test('cover the whole run if there are no faults', () => {
    expect(intervals(base())).toEqual(['n1+n2+n3+n4+n5 100-10000']);
  });

  test('cover the majority side of a full partition, except while it is injected or healed', () => {
    const run = base().step(1_000, 2_000, 's', isolate, {
      nodes: ['n1'],
      rules: cutBetween(['n1'], ['n2', 'n3', 'n4', 'n5']),
    });
    expect(intervals(run)).toEqual([
      'n1+n2+n3+n4+n5 100-1000',
      'n2+n3+n4+n5 1010-2000',
      'n1+n2+n3+n4+n5 2010-10000',
    ]);
  });

  test('exclude a one-way partition', () => {
    const run = base().step(
      1_000,
      9_990,
      's',
      { ...isolate, shape: 'one-way', direction: 'outbound' },
      {
        nodes: ['n1'],
        rules: cutBetween(['n1'], ['n2', 'n3', 'n4', 'n5']).filter(({ flow }) => flow.from === 'n1'),
      },
    );
    expect(intervals(run)).toEqual(['n1+n2+n3+n4+n5 100-1000']);
  });

  test('exclude a bridge partition', () => {
    const run = base().step(
      1_000,
      9_990,
      's',
      { ...isolate, shape: 'bridge' },
      {
        rules: cutBetween(['n1', 'n2'], ['n4', 'n5']),
      },
    );
    expect(intervals(run)).toEqual(['n1+n2+n3+n4+n5 100-1000']);
  });

  test('exclude a slow link within the majority, but not one within the minority', () => {
    const slow = (from: string, to: string) =>
      base()
        .step(
          500,
          9_900,
          'cut',
          { ...isolate, shape: 'halves' },
          { rules: cutBetween(['n1', 'n2'], ['n3', 'n4', 'n5']) },
        )
        .step(
          1_000,
          9_900,
          'slow',
          { kind: 'latency', target: from, latencyMs: 50, jitterMs: 5 },
          {
            nodes: [from],
            rules: [{ flow: { from, to }, effect: { kind: 'latency', latencyMs: 50, jitterMs: 5 } }],
          },
        );
    expect(intervals(slow('n3', 'n4'))).toEqual([
      'n1+n2+n3+n4+n5 100-500',
      'n3+n4+n5 510-1000',
      'n1+n2+n3+n4+n5 9910-10000',
    ]);
    expect(intervals(slow('n1', 'n2'))).toEqual([
      'n1+n2+n3+n4+n5 100-500',
      'n3+n4+n5 510-1000',
      'n3+n4+n5 1010-9900',
      'n1+n2+n3+n4+n5 9910-10000',
    ]);
  });

  test('exclude times when a node of the majority is paused, has a stalled disk, or is cut off from clients', () => {
    const paused = base().step(1_000, 9_990, 's', { kind: 'pause', target: 'n2' }, { nodes: ['n2'] });
    const stalled = base().step(1_000, 9_990, 's', { kind: 'stalled-disk', target: 'n2' }, { nodes: ['n2'] });
    const unreachable = base().step(
      1_000,
      9_990,
      's',
      { kind: 'lost-answers', target: 'n2', cut: 'hold' },
      {
        nodes: ['n2'],
        rules: [{ flow: { from: 'n2', to: 'clients' }, effect: { kind: 'hold' } }],
      },
    );
    for (const run of [paused, stalled, unreachable])
      expect(intervals(run)).toEqual(['n1+n2+n3+n4+n5 100-1000']);
  });

  test('cover the remaining nodes after a minority was killed or has crashed', () => {
    const killed = base()
      .stage(1_000, 's', 'begins', { kind: 'kill', target: 'n1' })
      .life(1_002, 'n1', 'down', 1)
      .stage(1_010, 's', 'in-force', { kind: 'kill', target: 'n1' }, { nodes: ['n1'] });
    expect(intervals(killed)).toEqual(['n1+n2+n3+n4+n5 100-1000', 'n2+n3+n4+n5 1010-10000']);
    const crashed = base().observe(1_000, {
      f: 'exit',
      node: 'n1',
      value: { code: 1, signal: null, output: '' },
    });
    expect(intervals(crashed)).toEqual(['n1+n2+n3+n4+n5 100-1000', 'n2+n3+n4+n5 1000-10000']);
  });

  test('exclude times when a majority is down', () => {
    const run = base();
    for (const node of ['n1', 'n2', 'n3']) run.life(1_000, node, 'down', 1);
    expect(intervals(run).filter((interval) => interval.includes('10000'))).toEqual([]);
  });

  test('take both of two overlapping partitions into account', () => {
    const run = base()
      .step(1_000, 9_990, 'a', isolate, { rules: cutBetween(['n1'], ['n2', 'n3', 'n4', 'n5'], 'close') })
      .step(2_000, 9_990, 'b', isolate, { rules: cutBetween(['n2'], ['n1', 'n3', 'n4', 'n5'], 'hold') });
    expect(intervals(run).slice(1)).toEqual(['n2+n3+n4+n5 1010-2000', 'n3+n4+n5 2010-9990']);
  });

  test('continue after a skipped step, and end at a failed step, whose effect is unknown', () => {
    const skipped = base().stage(1_000, 's', 'begins', isolate).stage(1_000, 's', 'skipped', isolate);
    expect(intervals(skipped)).toEqual(['n1+n2+n3+n4+n5 100-1000', 'n1+n2+n3+n4+n5 1000-10000']);
    const failed = base().stage(1_000, 's', 'begins', isolate).stage(1_010, 's', 'failed', isolate);
    expect(intervals(failed)).toEqual(['n1+n2+n3+n4+n5 100-1000']);
  });
});
