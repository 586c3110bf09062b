import { describe, expect, test } from '@jest/globals';
import { budget, peerBytesSent } from './budget.ts';
import { cutBetween, RunBuilder } from '../testdata/run-builder.ts';
import { mentioning } from '../testdata/evidence.ts';
import { contractGuarantees } from '../../formats/history/guarantees.ts';

const usage = (peerBytesSent: Record<string, number>) => ({
  f: 'usage',
  value: { peerBytesSent, diskBytes: {} },
});
/** Builds a one-second run with ten successful operations. Each node may send 10 × 32 KiB + 64 KiB in it. */
const base = () => {
  const run = new RunBuilder().allUp(1).phase(1_000, 'stop');
  for (let i = 0; i < 10; i += 1) run.write(`v${i}`, { process: 0, from: 10 + i, to: 10.5 + i });
  return run;
};

describe('budget', () => {
  test('passes within the budget, and names the node that sent the most', () => {
    expect(
      budget(
        base()
          .observe(900, usage({ n1: 4_000, n2: 9_000 }))
          .build(),
      ),
    ).toMatchObject({
      outcome: 'passed',
      evidence: [{ summary: expect.stringMatching(mentioning('n2', '9 KiB', 900, 10)) }],
    });
  });

  test('fails above the budget', () => {
    const bytes = 384 * 1_024;
    expect(
      budget(
        base()
          .observe(900, usage({ n1: bytes }))
          .build(),
      ),
    ).toMatchObject({ outcome: 'passed' });
    expect(
      budget(
        base()
          .observe(900, usage({ n1: bytes + 1 }))
          .build(),
      ),
    ).toMatchObject({
      outcome: 'failed',
      concern: 'safety',
    });
  });

  test('is inconclusive above the budget if processes waited for a CPU', () => {
    const run = base().observe(900, usage({ n1: 385 * 1_024 }));
    const busy = run.observe(950, { f: 'processor-wait', value: { ms: 400 } });
    expect(budget(busy.build())).toMatchObject({ outcome: 'inconclusive' });
  });

  test.each([
    ['during a partition is skipped', 0, 0, { cause: 'not-applicable' }],
    ['while a follower catches up is skipped', 1_000_000, 50, { cause: 'not-applicable' }],
    ['after a partition fails', 1_000_000, 0, { outcome: 'failed' }],
  ])('traffic above the budget %s', (_, afterwards, stored, result) => {
    const isolate = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'hold' } as const;
    const run = base()
      .step(100, 400, 's', isolate, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2', 'n3']) })
      .status(200, 'n1', { role: 'leader', lastLogIndex: 100 })
      .observe(500, usage({ n1: 1_000_000 }))
      .status(700, 'n2', { lastLogIndex: 0 })
      .status(800, 'n2', { lastLogIndex: stored })
      .observe(900, usage({ n1: 1_000_000 + afterwards }));
    expect(budget(run.build())).toMatchObject(result);
  });

  test('does not fail a system with an adapter, whose peer port may carry other traffic', () => {
    const run = base().observe(900, usage({ n1: 1_000_000 }));
    expect(
      budget({ ...run.build(), guarantees: { ...contractGuarantees, keepsSizeLimits: false } }),
    ).toMatchObject({ cause: 'not-applicable' });
  });

  test('does not blame the machine for the load of spinning nodes', () => {
    const run = base().observe(900, usage({ n1: 1_000_000 }));
    const result = budget(
      run.observe(950, { f: 'processor-wait', value: { ms: 900, nodesCpuMs: 900 } }).build(),
    );
    expect(result).toMatchObject({ outcome: 'inconclusive' });
    expect(result).not.toHaveProperty('evidence.0.overloaded');
  });

  test('adds up the counts from before and after a restart', () => {
    const run = base()
      .observe(100, usage({ n1: 500 }))
      .observe(200, usage({ n1: 20 }))
      .observe(300, usage({ n1: 70 }));
    expect(peerBytesSent(run.build())?.bytes.get('n1')).toBe(570);
  });

  test('is inconclusive without usage events, and skipped if the cluster does not count bytes', () => {
    expect(budget(base().build())).toMatchObject({ outcome: 'inconclusive' });
    expect(budget(base().observe(900, usage({})).build())).toHaveProperty('outcome', 'skipped');
  });
});
