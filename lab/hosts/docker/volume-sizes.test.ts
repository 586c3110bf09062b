import { mkdtempDisposable, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { mockEngine } from './testdata/engine-mock.ts';
import { VolumeSizes } from './volume-sizes.ts';

type Sizes = Readonly<Record<string, number>>;
const listed = (sizes: Sizes) =>
  Object.entries(sizes).map(([Name, Size]) => ({ Name, UsageData: { Size, RefCount: 1 } }));
const older = (sizes: Sizes) => ({ LayersSize: 7, Volumes: listed(sizes) });
const newer = (sizes: Sizes) => ({ VolumeUsage: { TotalVolumes: 2, Items: listed(sizes) } });

/**
 * Returns a mock container engine that rejects the first `refusals` requests. Some real engines reject a
 * request for volume sizes while another is in progress.
 */
async function engineWith(usage: object, refusals = 0) {
  let refused = 0;
  const mock = await mockEngine(() => (refused++ < refusals ? undefined : usage));
  return { mock, volumes: new VolumeSizes(mock.engine) };
}

test('concurrent callers share one request', async () => {
  const { mock, volumes } = await engineWith(older({ a: 10, b: 3 }));
  await using _ = mock;
  expect(await Promise.all([volumes.sumOf(['a']), volumes.sumOf(['a', 'b']), volumes.sumOf([])])).toEqual([
    10, 13, 0,
  ]);
  expect(mock.requests).toHaveLength(1);
  await volumes.sumOf(['a']);
  expect(mock.requests).toHaveLength(2);
});

test('reads the format of newer engines, which list sizes only in verbose mode', async () => {
  const { mock, volumes } = await engineWith(newer({ a: 10, b: 3 }));
  await using _ = mock;
  expect(await volumes.sumOf(['a', 'b'])).toBe(13);
  expect(mock.requests).toEqual(['/system/df?type=volume&verbose=true']);
});

test('retries if the engine is busy', async () => {
  const { mock, volumes } = await engineWith(older({ a: 10 }), 2);
  await using _ = mock;
  expect(await volumes.sumOf(['a'])).toBe(10);
});

test('returns undefined, not 0, if the engine does not know a size', async () => {
  const { mock, volumes } = await engineWith(older({ a: 10, b: -1 }));
  await using _ = mock;
  expect(await volumes.sumOf(['a', 'b'])).toBeUndefined();
  expect(await volumes.sumOf(['a', 'c'])).toBeUndefined();
});

test.each([
  ['that lists volumes', older({}), true],
  ['that lists them in the newer format', { VolumeUsage: {} }, true],
  ['that uses an unknown format', { Storage: { Volumes: [] } }, false],
  ['that always fails', undefined, false],
])('detects whether sizes are available from an engine %s', async (_name, usage, isAvailable) => {
  const { mock, volumes } = await engineWith(usage ?? {}, usage === undefined ? Infinity : 0);
  await using _ = mock;
  expect(await volumes.areAvailable()).toBe(isAvailable);
});

test('measures a readable volume without the engine, which would walk all its volumes', async () => {
  const { mock, volumes } = await engineWith(older({ a: 10, b: 3 }));
  await using _ = mock;
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-volume-'));
  await writeFile(join(folder.path, 'log'), '');
  // The file is sparse, and counts with its full length.
  await truncate(join(folder.path, 'log'), 65_536);
  const readable = { name: 'a', directory: folder.path };
  expect(await volumes.measure([readable])).toBe(65_536);
  expect(mock.requests).toEqual([]);
  expect(await volumes.measure([readable, { name: 'b', directory: join(folder.path, 'elsewhere') }])).toBe(
    13,
  );
});
