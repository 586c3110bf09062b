/** Released names must keep working, because users' scripts, programs and stored files contain them. */
import { expect, test } from '@jest/globals';
import { currentNames, releasedNames } from './offered.ts';

test('every released name still exists, and every current public name is listed', async () => {
  const released = releasedNames();
  const current = await currentNames();
  const differences = {
    /**
     * If this list is not empty, restore the names or keep them as aliases (see lab/support/former-names.ts
     * and lab/cli/flag-alias.ts).
     */
    removed: released.filter((line) => !current.includes(line)),
    /** If this list is not empty, run `make offered` to add the names to offered.txt. */
    unlisted: current.filter((line) => !released.includes(line)),
  };
  expect(differences).toEqual({ removed: [], unlisted: [] });
});
