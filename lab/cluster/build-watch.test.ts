import { expect, test } from '@jest/globals';
import { buildLimits, BuildWatch, isBuildTimeout, type BuildLimits } from './build-watch.ts';

/** Returns the failure message for a build that prints two bytes and never finishes, under these limits. */
async function problemWith(limits: Partial<BuildLimits>): Promise<string> {
  const emptyDisk = () => Promise.resolve({ bytes: 0, files: 0 });
  using watch = new BuildWatch({ ...buildLimits, ...limits }, new AbortController().signal, emptyDisk);
  watch.write('..');
  return (await watch.until(new Promise(() => undefined))) ?? '';
}

test('isBuildTimeout distinguishes the time limit from other limits', async () => {
  expect(isBuildTimeout(await problemWith({ timeMs: 1 }))).toBe(true);
  expect(isBuildTimeout(await problemWith({ outputBytes: 1 }))).toBe(false);
});
