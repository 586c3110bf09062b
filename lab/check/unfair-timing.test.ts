import { expect, test } from '@jest/globals';
import { resultOf } from './testdata/results.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { withoutUnfairTiming } from './unfair-timing.ts';

test('a late client program makes an outage inconclusive, but excuses no safety violation', () => {
  const failures = [resultOf('recovers', 'fail', 'liveness'), resultOf('linearizable', 'fail', 'safety')];
  const run = new RunBuilder().allUp(1);
  expect(withoutUnfairTiming(run.build(), failures)).toEqual(failures);
  run.observe(2, { f: 'client-stall', node: 'n1', value: { message: 'late' } });
  expect(withoutUnfairTiming(run.build(), failures)).toMatchObject([
    { outcome: 'inconclusive', evidence: [{ summary: 'late' }] },
    { outcome: 'failed' },
  ]);
});
