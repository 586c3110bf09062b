/** A small test within a test, played to a real node. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { smallTest, writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { playSmallTest } from './index.ts';

test('a mended node passes, and one with the mistake is told its steps', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'raft-lab-jest-'));
  const file = join(folder, 'lost-log.json');
  await writeReproducer(
    file,
    smallTest({
      ...{ mistake: 'log-remembered', seen: '', voters: 5, snapshotEntries: 8, node: undefined },
      steps: [{ do: 'append', writes: 1, peers: 'all' }, { do: 'restart' }],
    }),
  );
  expect(await playSmallTest(file)).toPassSmallTest();
  const wrong = await playSmallTest(file, { mutant: 'forgets-log' });
  expect(wrong).not.toPassSmallTest();
  expect(() => expect(wrong).toPassSmallTest()).toThrow(/2\. n1 is killed.*FAIL/s);
  await rm(folder, { recursive: true });
}, 600_000);
