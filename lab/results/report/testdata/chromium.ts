/** Finds and launches Chromium, for the browser tests and for the pictures in the docs. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium, type Browser } from 'playwright-core';

/** The headless shell has the same engine, but opens a page with far less work. */
const executablePath = ['chromium-headless-shell', 'chromium']
  .flatMap((name) => (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name)))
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

export const hasChromium = executablePath !== undefined;

/** Playwright's 30 s are too short for a page that runs a whole check on a busy machine. */
const waitMsMax = 450_000;

export async function launchBrowser(): Promise<Browser> {
  if (executablePath === undefined)
    throw new Error('Chromium is not on the PATH (apt-get install chromium).');
  const browser = await chromium.launch({ executablePath, args: flags });
  return browser.on('context', (context) => context.setDefaultTimeout(waitMsMax));
}
