/**
 * Renders the tutorial's diagrams, and takes the README's screenshots: a failure report in the light and the dark
 * theme, and the tutorial's page (`make pictures`).
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { launchBrowser } from '../../lab/results/report/testdata/chromium.ts';
import { renderPictures } from '../../lab/web/playground/pictures/pictures.ts';
import { photographTutorial } from './tutorial-page.ts';
import { sampleReport } from '../.vitepress/sample-report.ts';

const viewport = { width: 1_200, height: 1_000 };
/** The picture shows the page from its top to a little below this element. */
const lastElement = '#story .sides';
const marginPx = 12;

for (const [name, svg] of await renderPictures()) await writeFile(join(import.meta.dirname, name), svg);

const { html } = await sampleReport('stale-reads');
await using browser = await launchBrowser();
for (const colorScheme of ['light', 'dark'] as const) {
  const page = await browser.newPage({ viewport, colorScheme, deviceScaleFactor: 1.5 });
  await page.setContent(html);
  await page.locator('#story .sentence').waitFor();
  const box = await page.locator(lastElement).boundingBox();
  if (box === null) throw new Error(`The report does not show ${lastElement}.`);
  await page.screenshot({
    path: join(import.meta.dirname, `report-${colorScheme}.webp`),
    quality: 80,
    clip: { x: 0, y: 0, width: viewport.width, height: box.y + box.height + marginPx },
    animations: 'disabled',
  });
}
await photographTutorial(browser);
