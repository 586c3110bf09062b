import { expect, test } from '@jest/globals';
import { requireBoundVolumes } from './bound-volumes.ts';
import type Docker from 'dockerode';

const done = (): Promise<void> => Promise.resolve();

test.each([
  ['mounts the directory', done, 0, true],
  ['does not find it', () => Promise.reject(new Error('no such file')), 0, false],
  ['mounts another', done, 1, false],
])('an engine that %s', async (_, start, code, isCapable) => {
  const engine = {
    createVolume: done,
    getVolume: () => ({ remove: done }),
    createContainer: () => ({ start, remove: done, wait: () => ({ StatusCode: code }) }),
  } as unknown as Docker;
  const [{ status }] = await Promise.allSettled([
    requireBoundVolumes(engine, done, { runId: 'a', image: 'b', directory: '/c' }),
  ]);
  expect(status === 'fulfilled').toBe(isCapable);
});
