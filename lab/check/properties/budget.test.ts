import { describe, expect, test } from '@jest/globals';
import { budget, peerBytesSent } from './budget.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { mentioning } from '../testdata/evidence.ts';

const usage = (peerBytesSent: Record<string, number>) => ({
  f: 'usage',
  value: { peerBytesSent, diskBytes: {} },
});
/** One second, ten answered operations: room for 10 × 32 KiB + 64 KiB. */
const base = () => {
  const run = new RunBuilder().allUp(1).phase(1_000, 'stop');
  for (let i = 0; i < 10; i += 1) run.write(`v${i}`, { process: 0, from: 10 + i, to: 10.5 + i });
  return run;
};

describe('budget', () => {
  test('passes within the bound and tells the node that sent most', () => {
    expect(
      budget(
        base()
          .observe(900, usage({ n1: 4_000, n2: 9_000 }))
          .build(),
      ),
    ).toMatchObject({
      verdict: 'pass',
      evidence: [{ summary: expect.stringMatching(mentioning('n2', '9 KiB', 900, 10)) }],
    });
  });

  test('fails above it', () => {
    const bytes = 384 * 1_024;
    expect(
      budget(
        base()
          .observe(900, usage({ n1: bytes }))
          .build(),
      ),
    ).toMatchObject({ verdict: 'pass' });
    expect(
      budget(
        base()
          .observe(900, usage({ n1: bytes + 1 }))
          .build(),
      ),
    ).toMatchObject({
      verdict: 'fail',
      concern: 'safety',
    });
  });

  test('is undecided above it if processes waited for a processor', () => {
    const run = base().observe(900, usage({ n1: 385 * 1_024 }));
    const busy = run.observe(950, { f: 'processor-wait', value: { ms: 400 } });
    expect(budget(busy.build())).toMatchObject({ verdict: 'undecided' });
  });

  test('a counter that begins anew with its node is added to the count before', () => {
    const run = base()
      .observe(100, usage({ n1: 500 }))
      .observe(200, usage({ n1: 20 }))
      .observe(300, usage({ n1: 70 }));
    expect(peerBytesSent(run.build())?.bytes.get('n1')).toBe(570);
  });

  test('is undecided without usage, and not judged if the cluster counts no bytes', () => {
    expect(budget(base().build())).toMatchObject({ verdict: 'undecided' });
    expect(budget(base().observe(900, usage({})).build())).toHaveProperty('notJudged');
  });
});
