/** Launches Chromium for the browser tests. If it is not installed, the tests are skipped with a message. */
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
    'SKIPPED: the browser tests need Chromium (apt-get install chromium).\n',
  );

export const describeInBrowser = executablePath === undefined ? describe.skip : describe;

export function launchBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: executablePath ?? '', args: flags });
}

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
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(' ')).join(', ')}`);
}
