/** Tests sorting, filtering and auto-refresh of the class's grade overview page in a real browser. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { barriersOn, describeInBrowser, launchBrowser } from '../../../results/report/testdata/browser.ts';
import { smallClass } from '../testdata/small-class.ts';
import type { Grade } from '../score/grade.ts';
import type { WorkerStatus } from '../work/worker-pool.ts';
import { outputsIn } from './outputs.ts';

const calibration = { factor: 1.5, says: 'It was up in 6.0 s.' };
const workers: readonly WorkerStatus[] = [
  { name: 'lab-1', processes: 2, busy: 2, measured: calibration },
  { name: 'lab-2', processes: 1, busy: 1, measured: undefined },
];
/** Each submission's id is used as its name. */
const grades = smallClass().map((grade) => ({ ...grade, name: grade.id }));
const copies = (some: readonly Grade[]): Grade[] =>
  Array.from({ length: 20 }, (_, at) =>
    some.map((grade) => ({ ...grade, name: `${grade.name} ${at}` })),
  ).flat();

const hourMs = 3_600_000;

describeInBrowser('the class page', () => {
  let directory: string;
  let browser: Browser;
  let page: Page;
  const errors: string[] = [];

  const write = (some: readonly Grade[]) =>
    outputsIn(directory).writeAll(some, { title: 'Raft', cluster: 'process', workers });
  const open = (hash = '') => page.goto(`${pathToFileURL(join(directory, 'index.html')).href}${hash}`);
  const names = () => page.locator('tbody tr:visible th a').allInnerTexts();
  const hash = () => new URL(page.url()).hash;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-class-'));
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser.close();
    await rm(directory, { recursive: true });
  });
  beforeEach(async () => {
    await write(grades);
    page = await browser.newPage({ viewport: { width: 1_180, height: 700 } });
    page.on('console', (message) => errors.push(message.text()));
    page.on('pageerror', (error) => errors.push(error.message));
    // A fake clock, so that the page refreshes only when a test advances time.
    await page.clock.install({ time: 0 });
    // The fake clock runs until it is paused, and `pauseAt` rejects a time in the past. An hour is safely
    // ahead.
    await page.clock.pauseAt(hourMs);
  });
  afterEach(async () => {
    await page.close();
    expect(errors.splice(0)).toEqual([]);
  });

  test('is sorted by keyboard and mouse, with ungraded submissions at the end', async () => {
    await open();
    const header = page.getByRole('button', { name: 'reads' });
    await header.press('Enter');
    expect(await names()).toEqual(
      ['whole', 'ada', 'broken', 'nameless', 'brief', 'unlucky', 'waiting', 'begun'], // by points for reads
    );
    await header.click();
    const ascending = ['broken', 'nameless', 'brief', 'ada', 'whole', 'unlucky', 'waiting', 'begun'];
    expect(await names()).toEqual(ascending);
    expect(await page.locator('th[aria-sort=ascending]').innerText()).toContain('reads');
    const link = hash();
    await open('#');
    expect(await names()).toEqual(grades.map(({ name }) => name));
    await open(link);
    expect(await names()).toEqual(ascending);
  });

  test('filters by lost item and by name, and stores the filter in the URL', async () => {
    const twin = grades.filter(({ id }) => id === 'ada').map((ada) => ({ ...ada, id: 'twin', name: 'twin' }));
    await write([...grades, ...twin]);
    await open('#column=0&order=descending');
    await page.locator('.losses a.filter').first().click();
    expect(hash()).toBe('#column=0&order=descending&lost=reads.deposed');
    expect(await names()).toEqual(['twin', 'ada']);
    await page.getByLabel('Name').fill('ÁD');
    expect(await names()).toEqual(['ada']);
    await page.reload();
    expect(await page.getByLabel('Name').inputValue()).toBe('ÁD');
    expect(await page.getByRole('status').innerText()).toBe('1 of 9');
  });

  test('refreshes during grading, and keeps the scroll position and focus', async () => {
    await write(copies(grades));
    await open('#column=0&order=ascending&name=a');
    await page.getByLabel('Name').press('End');
    await page.evaluate('scrollBy(0, 900)');
    const tableTop = () => page.evaluate("document.querySelector('table').getBoundingClientRect().top");
    const topBefore = await tableTop();
    const done = grades.filter(({ finished }) => finished);
    await write(copies(done));
    const renewed = page.waitForEvent('load');
    await page.clock.runFor(6_000);
    await renewed;
    expect(await page.locator('#progress').count()).toBe(0);
    expect(await page.locator('#not-graded').count()).toBe(1);
    expect(await tableTop()).toBeCloseTo(Number(topBefore), 0);
    expect(await page.getByRole('status').innerText()).toBe('40 of 120');
    await page.keyboard.type('da');
    expect(await page.getByLabel('Name').inputValue()).toBe('ada');

    // Check that the page no longer reloads. A completed reload would clear `isSame`, and a reload in
    // progress would have set `scrollRestoration` to manual.
    await page.evaluate('globalThis.isSame = true');
    await page.clock.runFor(60_000);
    expect(await page.evaluate('[globalThis.isSame, history.scrollRestoration]')).toEqual([true, 'auto']);
  });

  test('has no accessibility violations while workers are listed, and fits a phone screen', async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    // The accessibility checker (axe) uses timers, so the fake clock is resumed below.
    await open('#lost=reads&renewed=no');
    await page.clock.resume();
    await page.locator('summary', { hasText: 'lab-1' }).click();
    const [calibrated, uncalibrated] = await page.locator('#progress li').allInnerTexts();
    expect(calibrated).toContain(calibration.says);
    expect(uncalibrated).toMatch(/^lab-2[^×]*$/);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await barriersOn(page)).toEqual([]);
    }
  });

  test('works without JavaScript', async () => {
    const context = await browser.newContext({ javaScriptEnabled: false });
    const plain = await context.newPage();
    await plain.goto(pathToFileURL(join(directory, 'index.html')).href);
    expect(await plain.locator('tbody tr:visible').count()).toBe(grades.length);
    expect(await plain.locator('#filter').isVisible()).toBe(false);
    await plain.locator('tbody tr').nth(1).locator('td.part a').nth(1).click();
    expect(plain.url()).toMatch(/submissions\/ada\/index\.html#reads$/);
    await context.close();
  });
});
