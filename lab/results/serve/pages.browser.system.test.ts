/** Tests the run list and the live page in a real browser. */
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { phaseLabels } from '../../run/progress.ts';
import { barriersOn, describeInBrowser, launchBrowser } from '../report/testdata/browser.ts';
import { smallRun } from '../report/testdata/small-run.ts';
import { startServer, type PageServer } from './server.ts';
import { storeCheckedRun, storeRun } from './testdata/small-store.ts';

describeInBrowser('the pages of a results folder', () => {
  let store: string;
  let server: PageServer;
  let browser: Browser;
  let page: Page;
  const consoleOutput: string[] = [];

  beforeAll(async () => {
    store = await mkdtemp(join(tmpdir(), 'raft-lab-store-'));
    await storeCheckedRun(store, '1-calm', { stale: false });
    await storeCheckedRun(store, '2-stale', { stale: true });
    server = await startServer({ store, port: 0 });
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    page.on('console', (message) => consoleOutput.push(message.text()));
    page.on('pageerror', (error) => consoleOutput.push(error.message));
  });
  afterAll(async () => {
    await browser.close();
    await server[Symbol.asyncDispose]();
    await rm(store, { recursive: true });
  });

  test('can be navigated by keyboard from the filter to a comparison and to a report', async () => {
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
    await page.locator('.compared').first().waitFor();
    await page.locator('th a', { hasText: '2-stale' }).first().press('Enter');
    await page.locator('#story').waitFor();
    expect(await page.locator('#story .sides').textContent()).toContain('v200');
  });

  test('keep the token in their links, and after a reload', async () => {
    await page.goto(server.oneTimeLink());
    await page.reload();
    expect(page.url()).toBe(server.url);
    await storeRun(store, '0-running', smallRun({ stale: false }));
    for (const path of ['compare?run=1-calm&run=2-stale', 'runs/0-running/', 'runs/none/at/all']) {
      await page.goto(server.url + path);
      await page.getByRole('link', { name: 'All runs' }).click();
      await page.waitForURL(server.url);
    }
    await rm(join(store, '0-running'), { recursive: true });
  });

  test('follow a run while its history is written, until it has a verdict', async () => {
    const run = smallRun({ stale: true });
    const directory = await storeRun(store, '3-running', { ...run, history: [] });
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
    // n1 is isolated from both other nodes.
    await page.locator('.link.cut').nth(1).waitFor();
    expect(await page.locator('#numbers').textContent()).toContain('isolate n1');
    await add(500, 1_000);
    await page.locator('.down[data-node=n2]').waitFor();
    expect(await page.locator('.link.cut').count()).toBe(0);
    await add(1_000, Infinity);
    await writeFile(join(directory, 'results.json'), await readFile(join(store, '2-stale/results.json')));
    await page.locator('#outcome .fail').waitFor();
    expect(await page.locator('#numbers').textContent()).toContain(phaseLabels.stop);
  });

  test.each(['', '?text=nothing', 'compare?run=1-calm&run=2-stale', 'runs/none/'])(
    '/%s fits a phone screen and passes the accessibility check',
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

  test("share their theme with each other and the site, and take over the tutorial's former choice", async () => {
    const key = 'vitepress-theme-appearance';
    const theme = () =>
      page.evaluate(`[getComputedStyle(document.documentElement).colorScheme, localStorage['${key}']]`);
    await page.emulateMedia({ colorScheme: 'light' });
    await page.goto(server.url);
    await page.evaluate(
      `localStorage['${key}'] = 'auto'; localStorage['raft-lab:tutorial:theme'] = '"dark"'`,
    );
    await page.reload();
    expect(await theme()).toEqual(['dark', 'dark']);
    await page.click('#theme');
    await page.goto(`${server.url}runs/1-calm/`);
    expect(await theme()).toEqual(['light', 'auto']);
    await page.click('#theme');
    await page.goto(server.url);
    expect(await theme()).toEqual(['dark', 'dark']);
  });

  test('log no errors to the console', () => {
    // Ignore the expected 404 from the earlier test that requests `runs/none/`.
    expect(consoleOutput.filter((line) => !line.includes('404'))).toEqual([]);
  });
});
