/** Released names must keep working, because users' scripts, programs and stored files contain them. */
import { expect, test } from '@jest/globals';
import { currentNames, releasedNames } from './offered.ts';

test('every released name still exists, and every current public name is listed', async () => {
  const released = releasedNames();
  const current = await currentNames();
  const differences = {
    /** Restore these names, or keep them as aliases (lab/support/former-names.ts, lab/cli/flag-alias.ts). */
    removed: released.filter((line) => !current.includes(line)),
    /** `make offered` adds these names to the list. */
    unlisted: current.filter((line) => !released.includes(line)),
  };
  expect(differences).toEqual({ removed: [], unlisted: [] });
});
