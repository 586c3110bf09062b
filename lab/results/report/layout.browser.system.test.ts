/** Tests the section order and the accessibility of `report.html`, at desktop and phone widths. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { resultOf } from '../../check/testdata/results.ts';
import type { PropertyResult } from '../../check/property.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { renderHtml } from './html.ts';
import { renderResults } from './results.ts';
import { barriersOn, describeInBrowser, launchBrowser } from './testdata/browser.ts';
import { smallRun, smallRunInfo } from './testdata/small-run.ts';
import { smallTraces } from './testdata/small-traces.ts';
import { replaceFile } from '../../support/replace-file.ts';

const run = smallRun({ stale: true });
const failing = judge(run);
const broken = failing.properties.find(({ outcome }) => outcome === 'failed');

/** Returns three failed properties with eight pieces of evidence each. */
function threeFailures(): PropertyResult[] {
  if (broken === undefined) throw new Error('expected the stale read to be found');
  const evidence = Array.from({ length: 8 }, () => broken.evidence).flat();
  return ['linearizable', 'alive', 'status-promises'].map((name) => ({ ...broken, name, evidence }));
}

const pages: Readonly<Record<string, Judgement>> = {
  failing,
  'failing three properties': {
    ...failing,
    properties: [...threeFailures(), ...failing.properties.filter(({ outcome }) => outcome !== 'failed')],
  },
  'failing, with traces': judge({ ...run, traces: smallTraces }),
  inconclusive: judge(smallRun({ stale: false })),
  'empty history': judge({ plan: run.plan, history: [] }),
  passing: {
    ...failing,
    verdict: 'pass',
    exitCode: 0,
    properties: failing.properties.map(({ name }) => resultOf(name, 'pass', 'safety')),
  },
};

describeInBrowser('the layout of report.html', () => {
  let directory: string;
  let browser: Browser;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-layout-'));
    for (const [name, judgement] of Object.entries(pages)) {
      const html = renderHtml(judgement, renderResults(judgement, smallRunInfo), smallRunInfo);
      await replaceFile(join(directory, `${name}.html`), html, '');
    }
    browser = await launchBrowser();
  });

  afterAll(async () => {
    await browser.close();
    await rm(directory, { recursive: true });
  });

  async function opened(name: string, width: number, height: number): Promise<Page> {
    const page = await browser.newPage({ viewport: { width, height } });
    await page.goto(pathToFileURL(join(directory, `${name}.html`)).href);
    // The timeline is sized and the node table is filled only after the first render.
    await page.locator('#span', { hasText: /\d/ }).waitFor();
    return page;
  }

  /** Returns the distance of each selected element from the top of the page. */
  function tops(page: Page, ...selectors: readonly string[]): Promise<number[]> {
    return Promise.all(
      selectors.map(
        async (selector) => (await page.locator(selector).first().boundingBox())?.y ?? Number.NaN,
      ),
    );
  }

  test.each(Object.keys(pages))('%s: the timeline is within the first two screens', async (name) => {
    const page = await opened(name, 1_280, 800);
    const [timeline] = await tops(page, '#timeline');
    expect(timeline).toBeLessThan(1_600);
  });

  test('a failed run shows the verdict, the story, the timeline and the other sections in this order', async () => {
    const page = await opened('failing', 1_280, 800);
    const found = await tops(
      page,
      'h1',
      '#story .controls',
      '#story .events',
      '#timeline',
      '.line.undecided',
      '.line.pass',
      '.tables',
    );
    expect(found).toEqual(found.toSorted((a, b) => a - b));
    // The violation and the story's steps are visible without scrolling.
    expect(found[2]).toBeLessThan(800);
  });

  test('a passed run opens with the timeline and its legend, and unfolds the clients and each check on a click', async () => {
    const page = await opened('passing', 1_280, 800);
    const [legend, before = 0] = await tops(page, '.legend > :last-child', '#overview');
    expect(legend).toBeLessThan(before);
    expect(before).toBeLessThan(800);
    await page.click('#clients');
    expect(await tops(page, '#overview')).toEqual([before + 4 * 16]);
    const definition = page.locator('#linearizable p').first();
    expect(await definition.isVisible()).toBe(false);
    await page.click('#linearizable summary');
    expect(await definition.isVisible()).toBe(true);
  });

  test.each(Object.keys(pages))('%s: fits a phone screen, collapsed or expanded', async (name) => {
    const page = await opened(name, 390, 844);
    const width = () => page.evaluate('document.documentElement.scrollWidth');
    expect(await width()).toBe(390);
    await page.evaluate('for (const details of document.querySelectorAll("details")) details.open = true');
    expect(await width()).toBe(390);
  });

  test.each(Object.keys(pages))('%s: passes the accessibility check in both themes', async (name) => {
    const page = await opened(name, 1_280, 800);
    await page.evaluate('for (const details of document.querySelectorAll("details")) details.open = true');
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await barriersOn(page)).toEqual([]);
    }
  });

  test.each([768, 640])('the message diagram fits its pane in a window of 1366 × %i', async (height) => {
    const page = await opened('failing, with traces', 1_366, height);
    const [diagram = 0, pane = 0] = await page.evaluate<number[]>(
      "['figure svg', '[data-pane=code]'].map((each) => document.querySelector(each).getBoundingClientRect().bottom)",
    );
    expect(diagram).toBeLessThan(Math.min(pane, height));
  });

  test('labels in the story stay inside their diagrams', async () => {
    const page = await opened('failing', 1_280, 800);
    const outside = await page.evaluate(`(() => {
      return [...document.querySelectorAll('#story .cluster svg')].flatMap((drawing) => {
        const { left, right } = drawing.getBoundingClientRect();
        return [...drawing.querySelectorAll('text')]
          .filter((text) => text.getBoundingClientRect().left < left || text.getBoundingClientRect().right > right)
          .map((text) => text.textContent);
      });
    })()`);
    expect(outside).toEqual([]);
  });
});
