/** Tests the generated pages in a real browser. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { barriersOn, describeInBrowser, launchBrowser } from '../../../results/report/testdata/browser.ts';
import { smallClass } from '../testdata/small-class.ts';
import { outputsIn } from './outputs.ts';

describeInBrowser('the pages of a class', () => {
  let directory: string;
  let browser: Browser;
  let page: Page;
  /** Opens a page with auto-refresh off, so that it does not reload during a test. */
  const open = (name: string) => page.goto(`${pathToFileURL(join(directory, name)).href}#renewed=no`);
  const errors: string[] = [];
  const requests: string[] = [];

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-pages-'));
    const info = {
      title: 'Raft <1>',
      cluster: 'process',
      workers: [],
    } as const;
    await outputsIn(directory).writeAll(smallClass(), info);
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_180, height: 900 } });
    page.on('console', (message) => errors.push(message.text()));
    page.on('pageerror', (error) => errors.push(error.message));
    page.on('request', (request) => requests.push(request.url()));
  });

  afterAll(async () => {
    await browser.close();
    await rm(directory, { recursive: true });
  });

  test('link from the class to a submission and back, without network requests', async () => {
    await open('index.html');
    expect(await page.locator('h1').innerText()).toBe('Raft <1>');
    expect(await page.locator('tbody tr').count()).toBe(smallClass().length);
    await page.locator('tbody a', { hasText: 'ada' }).first().click();
    expect(await page.locator('h1').innerText()).toBe('ada');
    expect(await page.locator('.begin').innerText()).toContain('reads: deposed');
    const evidence = page.locator('.item.lost .finding');
    expect(await evidence.first().innerText()).toContain('Stale read of "x" < y.');
    expect(await evidence.last().innerText()).toMatch(
      /raft-lab replay submissions\/ada\/runs\/reads-deposed-1\/reproducer\.json/,
    );
    await page.locator('header a', { hasText: 'Raft <1>' }).click();
    expect(new URL(page.url()).pathname).toBe(join(directory, 'index.html'));
    expect(errors).toEqual([]);
    expect(requests.filter((url) => !url.startsWith('file:'))).toEqual([]);
  });

  test.each(['submissions/ada/index.html', 'submissions/broken/index.html', 'index.html'])(
    '%s fits a phone screen and has no accessibility violations',
    async (name) => {
      await page.setViewportSize({ width: 390, height: 800 });
      await open(name);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await barriersOn(page)).toEqual([]);
      }
    },
  );
});
