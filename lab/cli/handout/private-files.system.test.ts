/**
 * Nothing that an instructor hands out has the private files of the clone. The soak test builds the site and the package.
 * @background
 */
import { beforeAll, expect, test } from '@jest/globals';
import { leaksOf, litteredClone } from '../testdata/littered-clone.ts';

let clone: string;
beforeAll(async () => {
  clone = await litteredClone();
});

const listSite = `import('./docs/.vitepress/paths.ts').then(({ siteFiles }) => console.log([...siteFiles].join()))`;

test.each([
  ['a starter', './raft-lab new python "$OUT"'],
  ['an autograder', './raft-lab new gradescope a.zip --step 1; unzip -q a.zip -d "$OUT"'],
  ["the list of the site's files", `node --eval "${listSite}" > "$OUT/list"`],
])('%s', async (_, command) => {
  expect(await leaksOf(clone, command)).toEqual([]);
});
