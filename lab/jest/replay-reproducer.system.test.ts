/** Replays a reproducer against a real node from within a Jest test. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { createReproducer, writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { replayReproducer } from './index.ts';

test('a correct node passes, and a faulty node fails with the steps', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'raft-lab-jest-'));
  const file = join(folder, 'lost-log.json');
  await writeReproducer(
    file,
    createReproducer({
      mistake: 'log-remembered',
      seen: '',
      voters: 5,
      snapshotEntries: 8,
      node: undefined,
      steps: [{ do: 'append', writes: 1, peers: 'all' }, { do: 'restart' }],
    }),
  );
  // On a machine that stalls all the time, the right outcome is inconclusive.
  const replay = (options = {}) =>
    retryTest(3, async () => {
      const result = await replayReproducer(file, options);
      retryIf(result.outcome === 'inconclusive', 'inconclusive');
      return result;
    });
  expect(await replay()).toPassReproducer();
  const faulty = await replay({ mutant: 'forgets-log' });
  expect(faulty).not.toPassReproducer();
  expect(faulty.outcome).toBe('failed');
  expect(() => expect(faulty).toPassReproducer()).toThrow(/^FAIL [^]*^ +2\. .*n1/m);
  await rm(folder, { recursive: true });
});
