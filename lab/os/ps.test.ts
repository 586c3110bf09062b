import { expect, test } from '@jest/globals';
import { usageIn } from './ps.ts';

test.each([
  ['macOS', '    1 Rs     900   9:00.00\n   70 S+    1024   0:00.25\n   70 U     2048  61:01.75\n'],
  ['macOS in German', '   70 S+    1024   0:00,25\n   70 R     2048  61:01,75\n'],
  ['Linux', '    1 R      900 2-00:00:00\n   70 Ssl   1024 00:00:01\n   70 D     2048 01:01:01\n'],
])('adds up the usage of a group from the listing of %s', (_, listing) => {
  expect(usageIn(listing, 70)).toEqual({ isBusy: true, cpuMs: 3_662_000, residentBytes: 3 * 2 ** 20 });
  expect(usageIn(listing, 7)).toEqual({ isBusy: false, cpuMs: 0, residentBytes: 0 });
});

test('without a listing, the usage is unknown', () => {
  expect(usageIn('', 70)).toBeUndefined();
});
