/** Takes the README's screenshots of a failure report, in the light and the dark theme (`make pictures`). */
import { join } from 'node:path';
import { launchBrowser } from '../../lab/results/report/testdata/chromium.ts';
import { sampleReport } from '../.vitepress/sample-report.ts';

const viewport = { width: 1_000, height: 1_000 };
/** The picture shows the page from its top to a little below this element. */
const lastElement = '#story .sides';
const marginPx = 12;

const { html } = await sampleReport('stale-reads');
await using browser = await launchBrowser();
for (const colorScheme of ['light', 'dark'] as const) {
  const page = await browser.newPage({ viewport, colorScheme, deviceScaleFactor: 1.5 });
  await page.setContent(html);
  const box = await page.locator(lastElement).boundingBox();
  if (box === null) throw new Error(`The report does not show ${lastElement}.`);
  await page.screenshot({
    path: join(import.meta.dirname, `report-${colorScheme}.webp`),
    quality: 80,
    clip: { x: 0, y: 0, width: viewport.width, height: box.y + box.height + marginPx },
    animations: 'disabled',
  });
}
