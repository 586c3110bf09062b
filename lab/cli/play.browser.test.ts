/** A real cluster, driven from its page, and the store around it afterwards. */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { barriersOn, describeInBrowser, launchBrowser } from '../results/report/testdata/browser.ts';

const main = join(import.meta.dirname, 'main.ts');
/** For steps that take their time on a busy machine. */
const patienceMs = 60_000;

describeInBrowser('a cluster that is driven from its page', () => {
  let store: string;
  let lab: ChildProcess;
  let exitCode: Promise<unknown>;
  let browser: Browser;
  let page: Page;
  const complaints: string[] = [];

  beforeAll(async () => {
    store = await mkdtemp(join(tmpdir(), 'raft-lab-play-'));
    const args = ['play', '--cluster', 'process', '--nodes', '3', '--out', store];
    lab = spawn(process.execPath, ['--conditions=raft-lab:source', main, ...args], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    exitCode = new Promise((resolve) => lab.once('exit', resolve));
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 1_000 } });
    page.setDefaultTimeout(patienceMs);
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    await page.goto(await linkFrom(lab));
  }, patienceMs);
  afterAll(async () => {
    await browser.close();
    lab.kill('SIGINT');
    await exitCode;
    // The process that shows the pages ends when there is nothing left to show.
    await rm(store, { recursive: true });
  }, patienceMs);

  const numbers = () => page.locator('#numbers');
  const isWithin = (width: number) => page.evaluate(`document.documentElement.scrollWidth <= ${width}`);

  test(
    'shows a partition that a key has made, and its end, and has no barriers',
    async () => {
      await numbers().getByText('in term').waitFor();
      const leader = (await page.locator('.leader .name').first().textContent()) ?? '';
      const card = page.locator(`.nodes [data-node=${leader}]`);
      await card.focus();
      await page.keyboard.press('Enter');
      const isolate = page.locator(`#isolate-${leader}`);
      await isolate.focus();
      await page.keyboard.press('Enter');
      await isolate.getByText('reconnect').waitFor();
      expect(await page.locator('.link.cut').count()).toBe(2);
      await numbers().getByText(`isolate ${leader}`).waitFor();
      // The others elect a leader. It has the highest term.
      await page.locator(`.leader[data-node]:not([data-node=${leader}])`).waitFor();
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await barriersOn(page)).toEqual([]);
      }
      await page.setViewportSize({ width: 390, height: 800 });
      expect(await isWithin(390)).toBe(true);
      // The button that undoes it has the focus.
      await page.keyboard.press('Enter');
      await isolate.getByText('cut off').waitFor();
      await page.locator('.link.cut').first().waitFor({ state: 'detached' });
    },
    2 * patienceMs,
  );

  test(
    'is judged in the end, and the page leads to the report',
    async () => {
      lab.kill('SIGINT');
      await page.locator('#outcome a').waitFor();
      expect(await exitCode).toBe(0);
      await page.locator('#outcome a').click();
      expect(await page.locator('h1').textContent()).toBe('pass');
      await page.goto(new URL('/', page.url()).href);
      expect(await page.locator('.run').count()).toBe(1);
      expect(complaints).toEqual([]);
    },
    2 * patienceMs,
  );
});

async function linkFrom({ stderr }: ChildProcess): Promise<string> {
  if (stderr === null) throw new Error('the lab has no standard error');
  for await (const line of createInterface({ input: stderr })) {
    const [link] = /http:\S+/.exec(line) ?? [];
    if (link === undefined) continue;
    // The rest of its output is read, and not kept, so that it can go on.
    stderr.resume();
    return link;
  }
  throw new Error('the lab ended without a link');
}
