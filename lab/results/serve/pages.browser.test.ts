/** The list of runs, and a run of another process, in a real browser. */
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { barriersOn, describeInBrowser, launchBrowser } from '../report/testdata/browser.ts';
import { smallRun } from '../report/testdata/small-run.ts';
import { startServer, type PageServer } from './server.ts';
import { keepJudgedRun, keepRun } from './testdata/small-store.ts';

describeInBrowser('the pages of a store', () => {
  let store: string;
  let server: PageServer;
  let browser: Browser;
  let page: Page;
  const complaints: string[] = [];

  beforeAll(async () => {
    store = await mkdtemp(join(tmpdir(), 'raft-lab-store-'));
    await keepJudgedRun(store, '1-calm', { stale: false });
    await keepJudgedRun(store, '2-stale', { stale: true });
    server = await startServer({ store, port: 0 });
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
  });
  afterAll(async () => {
    await browser.close();
    await server[Symbol.asyncDispose]();
    await rm(store, { recursive: true });
  });

  test('lead by keys from a filter to a comparison and to a report', async () => {
    await page.goto(server.url);
    await page.locator('[type=search]').focus();
    await page.keyboard.type('linearizable');
    await page.keyboard.press('Enter');
    await page.getByText('1 of 2').waitFor();
    expect(await page.locator('.run a').allTextContents()).toEqual(['2-stale']);

    await page.goto(server.url);
    for (const box of await page.locator('[type=checkbox]').all()) {
      await box.focus();
      await page.keyboard.press('Space');
    }
    await page.keyboard.press('Enter');
    await page.getByText('In this they differ').waitFor();
    await page.locator('th a', { hasText: '2-stale' }).first().press('Enter');
    await page.getByText('Stale read').first().waitFor();
    expect(await page.locator('h1').textContent()).toContain('contradict each other');
  });

  test('follow a run while it is written, up to its verdict', async () => {
    const run = smallRun({ stale: true });
    const directory = await keepRun(store, '3-running', { ...run, history: [] });
    const add = (from: number, to: number) =>
      appendFile(
        join(directory, 'history.jsonl'),
        run.history
          .filter(({ time }) => time >= from * 1e6 && time < to * 1e6)
          .map((event) => `${JSON.stringify(event)}\n`)
          .join(''),
      );
    await add(0, 500);
    await page.goto(`${server.url}runs/3-running/`);
    // n1 is cut off from both others.
    await page.locator('.link.cut').nth(1).waitFor();
    expect(await page.locator('#numbers').textContent()).toContain('isolate n1 (bytes lost)');
    await add(500, 1_000);
    await page.locator('.down[data-node=n2]').waitFor();
    expect(await page.locator('.link.cut').count()).toBe(0);
    await add(1_000, Infinity);
    await writeFile(join(directory, 'results.json'), await readFile(join(store, '2-stale/results.json')));
    await page.locator('#outcome .fail').waitFor();
    expect(await page.locator('#numbers').textContent()).toContain('stopping');
  });

  test.each(['', '?text=nothing', 'compare?run=1-calm&run=2-stale', 'runs/none/'])(
    '/%s is no wider than a phone, and has no barriers',
    async (path) => {
      await page.setViewportSize({ width: 390, height: 800 });
      await page.goto(`${server.url}${path}`);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await barriersOn(page)).toEqual([]);
      }
    },
  );

  test('have nothing to complain about', () => {
    // The address of a run that is not there was asked for above.
    expect(complaints.filter((line) => !line.includes('404'))).toEqual([]);
  });
});
