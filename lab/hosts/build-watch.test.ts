import { expect, test } from '@jest/globals';
import { buildLimits, BuildWatch, type BuildLimits } from './build-watch.ts';

/** Watches a build that prints two bytes and never finishes, under these limits. */
async function isTimedOutWith(limits: Partial<BuildLimits>): Promise<boolean> {
  const emptyDisk = () => Promise.resolve({ bytes: 0, files: 0 });
  using watch = new BuildWatch({ ...buildLimits, ...limits }, new AbortController().signal, emptyDisk);
  watch.write('..');
  await watch.until(new Promise(() => undefined));
  return watch.isTimedOut;
}

test('isTimedOut distinguishes the time limit from other limits', async () => {
  expect(await isTimedOutWith({ timeMs: 1 })).toBe(true);
  expect(await isTimedOutWith({ outputBytes: 1 })).toBe(false);
});
