/** `make pictures`: renders the tutorial's diagrams, and takes the named screenshots, or all, in both themes. */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Browser } from 'playwright-core';
import { launchBrowser } from '../../lab/results/report/testdata/chromium.ts';
import { renderPictures } from '../../lab/teach/web/playground/pictures/pictures.ts';
import { runsFolder } from './sample-runs.ts';
import { screenshots, type Screenshot } from './screenshots.ts';

const marginPx = 8;

async function take(browser: Browser, name: string, screenshot: Screenshot): Promise<void> {
  const {
    open,
    endsWith,
    viewport = { width: 1_200, height: endsWith === undefined ? 850 : 1_200 },
  } = screenshot;
  await using servers = new AsyncDisposableStack();
  await using context = await browser.newContext({ viewport, deviceScaleFactor: 1.5, locale: 'en' });
  const page = await open(context, servers);
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    // A canvas is repainted in the frame after the change.
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    const box = await page.locator(endsWith ?? 'body').boundingBox();
    if (box === null) throw new Error(`The page of the picture "${name}" does not show ${endsWith}.`);
    await page.screenshot({
      path: join(import.meta.dirname, `${name}-${colorScheme}.webp`),
      quality: 70,
      clip: { x: 0, y: 0, width: viewport.width, height: box.y + box.height + marginPx },
      animations: 'disabled',
    });
  }
  console.log(`docs/pictures/${name}-{light,dark}.webp`);
}

const { values } = parseArgs({ options: { only: { type: 'string' }, resume: { type: 'boolean' } } });
const known = ['diagrams', ...Object.keys(screenshots)];
const names = values.only?.split(',') ?? known;
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) {
  console.error(`There is no picture "${unknown}". ONLY= takes some of ${known.join(',')}.`);
  process.exit(64);
}

if (values.resume !== true) await rm(runsFolder, { recursive: true, force: true });
if (names.includes('diagrams'))
  for (const [name, svg] of await renderPictures()) await writeFile(join(import.meta.dirname, name), svg);
await using chromium = await launchBrowser();
for (const [name, screenshot] of Object.entries(screenshots))
  if (names.includes(name)) await take(chromium, name, screenshot);
