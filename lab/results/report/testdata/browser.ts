/** Helpers for the browser tests. If Chromium is not installed, the tests are skipped with a message. */
import { join } from 'node:path';
import { describe, expect } from '@jest/globals';
import axe from 'axe-core';
import type { Page } from 'playwright-core';
import { hasChromium } from './chromium.ts';

export { launchBrowser } from './chromium.ts';

if (!hasChromium)
  process.stderr.write('SKIPPED: the browser tests need Chromium (apt-get install chromium).\n');

export const describeInBrowser: typeof describe.skip = hasChromium ? describe : describe.skip;

/** If set, screenshots of the tested pages are saved in this folder for manual review. */
const pictures = process.env.RAFT_LAB_PICTURES;

async function keepPicture(page: Page): Promise<void> {
  if (pictures === undefined) return;
  const name = (expect.getState().currentTestName ?? 'page').replaceAll(/[^\p{L}\d]+/gu, '-');
  await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true });
}

/** Runs axe-core on the page, and returns one line per violated accessibility rule. */
export async function barriersOn(page: Page): Promise<string[]> {
  await keepPicture(page);
  await page.evaluate(axe.source);
  const violations = await page.evaluate<axe.Result[]>(
    "axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) => violations)",
  );
  return violations.map(
    ({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(' ')).join(', ')}`,
  );
}
