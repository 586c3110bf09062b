import { expect, test } from '@jest/globals';
import { RunBuilder } from '../../testdata/run-builder.ts';
import { differentDigests } from './equal-hashes.ts';

const agreed = { appliedIndex: 7, appliedHash: 'a' };

test.each([
  [agreed, { findings: [], examined: { digests: 1 } }],
  [{ appliedIndex: 7, appliedHash: 'b' }, { findings: [{ verdict: 'fail' }] }],
  [
    { appliedIndex: 8, appliedHash: 'b' },
    { findings: [], skipped: expect.anything() },
  ],
  [{ error: 'timeout' }, { findings: [], skipped: { reason: expect.stringContaining('n3: timeout') } }],
])('compares the digest %j with two equal ones', (value, expected) => {
  const run = new RunBuilder()
    .allUp(1)
    .observe(10, { f: 'digest', node: 'n1', value: agreed })
    .observe(10, { f: 'digest', node: 'n2', value: agreed })
    .observe(10, { f: 'digest', node: 'n3', value });
  expect(differentDigests(run.build())).toMatchObject(expected);
});
