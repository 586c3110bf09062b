/** A real browser for the tests of pages. Without one they are skipped, with a message. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect } from '@jest/globals';
import axe from 'axe-core';
import { chromium, type Browser, type Page } from 'playwright-core';

const executablePath = (process.env.PATH ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'chromium'))
  .find((file) => existsSync(file));
const flags = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

if (executablePath === undefined)
  process.stderr.write(
    'SKIPPED: no page was opened in a browser, since there is no chromium (apt-get install chromium).\n',
  );

export const describeInBrowser = executablePath === undefined ? describe.skip : describe;

export function launchBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: executablePath ?? '', args: flags });
}

/** The folder in which CI keeps pictures of the pages, for people to look at. */
const pictures = process.env.RAFT_LAB_PICTURES;

async function keepPicture(page: Page): Promise<void> {
  if (pictures === undefined) return;
  const name = (expect.getState().currentTestName ?? 'page').replaceAll(/[^\p{L}\d]+/gu, '-');
  await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true });
}

/** The barriers that axe-core finds on the open page: a line for each rule that it breaks. */
export async function barriersOn(page: Page): Promise<string[]> {
  await keepPicture(page);
  await page.evaluate(axe.source);
  const violations = await page.evaluate<axe.Result[]>(
    "axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) => violations)",
  );
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(' ')).join(', ')}`);
}
