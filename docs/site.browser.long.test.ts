/** The site as its readers have it: built once, put under some address, and opened in a real browser. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { barriersOn, describeInBrowser, launchBrowser } from '../lab/results/report/testdata/browser.ts';

const limitMs = 1_200_000;
const playground = 'docs/playground/index.html';
/** Nobody answers there but the test. */
const home = 'http://site.test/any/where/';

describeInBrowser('the site', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-lab-site-'));
  let browser: Browser;
  let page: Page;
  let pages: readonly string[] = [];
  const complaints: string[] = [];

  beforeAll(async () => {
    execFileSync('make', ['site', `SITE=${folder}`], { cwd: join(import.meta.dirname, '..'), stdio: 'pipe' });
    pages = globSync('**/*.html', { cwd: folder }).filter(
      (file) => file !== '404.html' && file !== playground,
    );
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    page.on('pageerror', (error) => complaints.push(`${page.url()}: ${error.message}`));
    page.on('console', (message) => complaints.push(`${page.url()}: ${message.text()}`));
    await page.route('**', async (route) => {
      const url = route
        .request()
        .url()
        .replace(/[?#].*$/, '')
        .replace(/\/$/, '/index.html');
      const file = join(folder, url.replace(home, ''));
      if (url.startsWith(home) && existsSync(file)) return route.fulfill({ path: file });
      complaints.push(`${page.url()} asks for ${url}`);
      return route.fulfill({ status: 404 });
    });
  }, limitMs);
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true });
  });

  const open = async (url: string): Promise<void> => {
    await page.goto(url);
    await page.waitForFunction("document.querySelector('#app')?.__vue_app__ !== null");
  };

  test('every link leads to a page and to a place on it', () => {
    const textOf = (file: string): string => readFileSync(join(folder, file), 'utf8');
    const broken = pages.flatMap((file) =>
      [...textOf(file).matchAll(/<a [^>]*href="([^"]+)"/g)].flatMap(([, href = '']) => {
        const { origin, pathname, hash } = new URL(href, `${home}${file}`);
        if (origin !== new URL(home).origin) return [];
        const target = pathname.replace(new URL(home).pathname, '').replace(/(^|\/)$/, '$1index.html');
        const isThere = existsSync(join(folder, target));
        // Behind the `#` of the playground stands a scene.
        const hasPlace =
          hash === '' ||
          target === playground ||
          textOf(target).includes(` id="${decodeURIComponent(hash.slice(1))}"`);
        return isThere && hasPlace ? [] : [`${file}: ${href}`];
      }),
    );
    expect(broken).toEqual([]);
  });

  test(
    'every page opens, and complains of nothing',
    async () => {
      // The others show a file, and have no program.
      const alive = pages.filter((file) => readFileSync(join(folder, file), 'utf8').includes('id="app"'));
      expect(alive.length).toBeGreaterThan(50);
      for (const file of alive) await open(`${home}${file}`);
      expect(complaints).toEqual([]);
    },
    limitMs,
  );

  test(
    'a word is found, and from where it stands the playground opens',
    async () => {
      await open(home);
      await page.keyboard.press('Control+k');
      await page.getByRole('searchbox').fill('linearizability');
      await page.locator('.result').first().click();
      await page.waitForURL((url) => url.href !== home);
      await page.getByRole('link', { name: 'Playground', exact: true }).first().click();
      await page.locator('.ring svg').waitFor();
    },
    limitMs,
  );

  test(
    'a report on a known bug opens',
    async () => {
      await open(`${home}docs/reports.html`);
      await page.locator('main li a').first().click();
      await page.getByText('What Raft does').waitFor();
      expect(await page.locator('.steps button').count()).toBeGreaterThan(1);
    },
    limitMs,
  );

  test.each([
    ['', 1_280, 'light'],
    ['docs/course/1-election.html', 390, 'dark'],
    ['docs/reports.html', 390, 'light'],
    ['docs/openapi.yaml.html', 1_280, 'dark'],
  ] as const)(
    'keeps nobody out: /%s, %i px, %s',
    async (path, width, colorScheme) => {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 800 });
      await open(`${home}${path}`);
      expect(await barriersOn(page)).toEqual([]);
    },
    limitMs,
  );
});
