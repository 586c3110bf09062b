/**
 * Neither the site nor a package has the private files of the clone.
 * @background
 */
import { expect, test } from '@jest/globals';
import { leaksOf, litteredClone } from '../testdata/littered-clone.ts';

/** The clone shares the installed packages, which make must not install again. */
const make = 'make --old-file=node_modules/.installed --old-file=node_modules/.installed-browser';

test.each([
  ['the site', `${make} site SOLUTIONS=no SITE="$OUT"`],
  ['the packages', `${make} pack; for pack in .cache/packs/*.tgz; do tar -xzf "$pack" -C "$OUT"; done`],
])('%s', async (_, command) => {
  expect(await leaksOf(await litteredClone(), command)).toEqual([]);
});
