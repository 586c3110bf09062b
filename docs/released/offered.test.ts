/** Names that were offered once stay: scripts, programs and stored files of users have them. */
import { expect, test } from '@jest/globals';
import { offeredNow, offeredOnce } from './offered.ts';

test('everything that was offered once is offered now, and everything offered now is on the list', async () => {
  const once = offeredOnce();
  const now = await offeredNow();
  const missing = {
    /** Keep it, or let its old name lead to it (lab/support/former-names.ts). */
    now: once.filter((line) => !now.includes(line)),
    /** `make offered` adds it. */
    onTheList: now.filter((line) => !once.includes(line)),
  };
  expect(missing).toEqual({ now: [], onTheList: [] });
});
