import { expect, test } from '@jest/globals';
import { RunBuilder } from './testdata/run-builder.ts';
import { withoutUnfairTiming } from './unfair-timing.ts';

test('a late client program makes an outage inconclusive, but excuses no safety violation', () => {
  const failures = [
    { name: 'recovers', concern: 'liveness', verdict: 'fail', evidence: [] },
    { name: 'linearizable', concern: 'safety', verdict: 'fail', evidence: [] },
  ] as const;
  const run = new RunBuilder().allUp(1);
  expect(withoutUnfairTiming(run.build(), failures)).toEqual(failures);
  run.observe(2, { f: 'client-stall', node: 'n1', value: { message: 'late' } });
  expect(withoutUnfairTiming(run.build(), failures)).toMatchObject([
    { verdict: 'undecided', evidence: [{ summary: 'late' }] },
    { verdict: 'fail' },
  ]);
});
