/** Builds the site once, serves it under an arbitrary URL prefix, and opens every page in a real browser. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { barriersOn, describeInBrowser, launchBrowser } from '../../lab/results/report/testdata/browser.ts';
import { pyodideFiles } from '../../lab/teach/web/runtime/pyodide-files.ts';
import type { TutorialContent } from '../../lab/teach/web/tutorial/content.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';

const playground = 'docs/playground/index.html';
/** The test intercepts all requests, so this host is never contacted. */
const home = 'http://site.test/any/where/';

/** For each language's folder, some queries with the page that each must find first. */
const firstResults = {
  '': {
    install: 'start/install.html',
    installation: 'start/install.html',
    'getting started': 'start/',
    'make jepsen': 'start/',
    'grade a class': 'teach/',
    'regression test': 'test/ci.html',
  },
  'docs/zh/': { 安装: 'zh/start/install.html' },
};

describeInBrowser('the site', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-lab-site-'));
  let browser: Browser;
  let page: Page;
  let pages: readonly string[] = [];
  const problems: string[] = [];

  beforeAll(async () => {
    execFileSync('make', ['site', `SITE=${folder}`], {
      cwd: join(import.meta.dirname, '../..'),
      stdio: 'pipe',
    });
    pages = globSync('**/*.html', { cwd: folder }).filter(
      (file) => file !== '404.html' && !file.startsWith('docs/playground/'),
    );
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    page.on('pageerror', (error) => problems.push(`${page.url()}: ${error.message}`));
    page.on('console', (message) => problems.push(`${page.url()}: ${message.text()}`));
    await page.route('**', async (route) => {
      const url = route
        .request()
        .url()
        .replace(/[?#].*$/, '')
        .replace(/\/$/, '/index.html');
      const file = join(folder, url.replace(home, ''));
      if (url.startsWith(home) && existsSync(file)) return route.fulfill({ path: file });
      problems.push(`${page.url()} requests the missing file ${url}`);
      return route.fulfill({ status: 404 });
    });
  });
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true });
  });

  const open = async (url: string): Promise<void> => {
    await page.goto(url);
    await page.waitForFunction("document.querySelector('#app')?.__vue_app__ !== null");
  };

  test('every link points to an existing page and anchor', () => {
    const textOf = (file: string): string => readFileSync(join(folder, file), 'utf8');
    const broken = pages.flatMap((file) =>
      [...textOf(file).matchAll(/<a [^>]*href="([^"]+)"/g)].flatMap(([, href = '']) => {
        const { origin, pathname, hash } = new URL(href, `${home}${file}`);
        if (origin !== new URL(home).origin) return [];
        const target = pathname.replace(new URL(home).pathname, '').replace(/(^|\/)$/, '$1index.html');
        const exists = existsSync(join(folder, target));
        // The playground's URL fragment names a tour, not an anchor.
        const hasAnchor =
          hash === '' ||
          target === playground ||
          (exists && textOf(target).includes(` id="${decodeURIComponent(hash.slice(1))}"`));
        return exists && hasAnchor ? [] : [`${file}: ${href}`];
      }),
    );
    expect(broken).toEqual([]);
  });

  test('pages load without errors or console messages', async () => {
    // Pages that only show a file's text have no scripts, so they are not opened.
    const appPages = pages.filter((file) => readFileSync(join(folder, file), 'utf8').includes('id="app"'));
    expect(appPages.length).toBeGreaterThan(50);
    for (const file of sampled(appPages, (_, at) => at % 20 === 0)) await open(`${home}${file}`);
    expect(problems).toEqual([]);
  });

  test.each(Object.entries(firstResults))(
    'the search in /%s puts the right page first',
    async (path, expected) => {
      await open(`${home}${path}about.html`);
      await page.keyboard.press('Control+k');
      const first = page.locator('.result').first();
      const found: Record<string, string> = {};
      for (const query of Object.keys(expected)) {
        await page.getByRole('searchbox').fill('qqqqqq');
        await page.locator('.no-results').waitFor();
        await page.getByRole('searchbox').fill(query);
        found[query] = ((await first.getAttribute('href')) ?? '').replaceAll(
          /^\/any\/where\/docs\/|#.*/g,
          '',
        );
      }
      expect(found).toEqual(expected);
      await first.click();
      await page.waitForURL(/#/);
    },
  );

  test('the cluster on the home page elects a leader, and a click crashes a node', async () => {
    await open(home);
    const cluster = page.frameLocator('iframe');
    await cluster.locator('.leader').waitFor({ state: 'attached' });
    await cluster.getByRole('button', { name: 'pause' }).click();
    const node = cluster.locator('[data-node].follower:not(.down)').first();
    const name = await node.getAttribute('data-node');
    await node.click();
    await cluster.locator(`[data-node=${name}].down`).waitFor({ state: 'attached' });
  });

  test('the playground opens from its page', async () => {
    await open(`${home}docs/learn/playground.html`);
    await page.getByRole('link', { name: 'Open the playground' }).first().click();
    await page.locator('.ring svg').waitFor();
  });

  test("the tutorial's page is linked, has Python, and its links lead to pages of the site", async () => {
    await open(home);
    await page.getByText('Open the tutorial').click();
    await page.locator('#chapter-text').waitFor();
    const { sections, urls } = JSON.parse((await page.textContent('#content')) ?? '') as TutorialContent;
    const links = Object.values(sections)
      .flat()
      .flatMap(({ html }) =>
        Array.from(html.matchAll(/ href="(?!https:)([^"#]+)/g), ([, href = '']) => href),
      );
    const files = [...links, ...Object.values(urls.help), ...pyodideFiles.map((file) => `pyodide/${file}`)];
    expect(links.length).toBeGreaterThan(20);
    expect(files.filter((file) => !existsSync(join(folder, 'docs/tutorial', file)))).toEqual([]);
  });

  test('a report on a known bug opens', async () => {
    await open(`${home}docs/reference/results.html`);
    await page.locator('main li a[href*="reports/"]').first().click();
    await page.getByText('What Raft does').waitFor();
    await page.locator('.sentence').waitFor();
    expect(await page.locator('.events [role=option]').count()).toBeGreaterThan(1);
  });

  test.each([
    ['', 1_280, 'light'],
    ['docs/learn/1-election.html', 390, 'dark'],
    ['docs/reference/results.html', 390, 'light'],
    ['docs/openapi.yaml.html', 1_280, 'dark'],
  ] as const)('has no accessibility violations: /%s, %i px, %s', async (path, width, colorScheme) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    await open(`${home}${path}`);
    expect(await barriersOn(page)).toEqual([]);
  });
});
