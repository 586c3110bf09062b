/**
 * Nothing that an instructor hands out has the private files of the clone.
 * @background
 */
import { beforeAll, expect, test } from '@jest/globals';
import { leaksOf, litteredClone } from '../testdata/littered-clone.ts';
import { sampled } from '../../support/testing/sampled.ts';

let clone: string;
beforeAll(async () => {
  clone = await litteredClone();
});

const listSite = `import('./docs/.vitepress/paths.ts').then(({ siteFiles }) => console.log([...siteFiles].join()))`;

/** The clone shares the installed packages, which make must not install again. */
const make = 'make --old-file=node_modules/.installed --old-file=node_modules/.installed-browser';

const handedOut = [
  ['a starter', './raft-lab new python "$OUT"'],
  ['an autograder', './raft-lab new gradescope a.zip --step 1; unzip -q a.zip -d "$OUT"'],
  ["the list of the site's files", `node --eval "${listSite}" > "$OUT/list"`],
  ['the site', `${make} site SOLUTIONS=no SITE="$OUT"`],
  ['the packages', `${make} pack; for pack in .cache/packs/*.tgz; do tar -xzf "$pack" -C "$OUT"; done`],
] as const;

test.each(sampled(handedOut, ([, command]) => !command.startsWith(make)))('%s', async (_, command) => {
  expect(await leaksOf(clone, command)).toEqual([]);
});
