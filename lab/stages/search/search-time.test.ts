import { expect, test } from '@jest/globals';
import { SearchTime } from './search-time.ts';

test.each([
  [300, 500, false],
  [4_000, 500, true],
  [800, 3_500, true],
])('a cluster that forms in %i ms, with timeouts of %i ms, is reused: %s', (aloneMs, timeoutMs, isDear) => {
  expect(new SearchTime(false, timeoutMs, aloneMs).isDear).toBe(isDear);
});

test('clusters that turn out slow are reused, and then begin only what fits into the time', () => {
  const time = new SearchTime(true, 500, 300);
  time.start(60_000);
  time.add('episode', 50_000);
  time.add('formation', 2_000);
  expect([time.isDear, time.allows('formation', 'episode', 'ending')]).toEqual([false, true]);
  time.add('formation', 28_000);
  expect([time.isDear, time.allows('episode'), time.allows('formation', 'episode')]).toEqual([
    true,
    true,
    false,
  ]);
});
