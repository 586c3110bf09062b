/** Finds and launches Chromium, for the browser tests and for the pictures in the docs. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium, type Browser } from 'playwright-core';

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

export const hasChromium = executablePath !== undefined;

export function launchBrowser(): Promise<Browser> {
  if (executablePath === undefined)
    throw new Error('Chromium is not on the PATH (apt-get install chromium).');
  return chromium.launch({ executablePath, args: flags });
}
