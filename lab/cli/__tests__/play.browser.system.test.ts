/** Controls a real cluster from its web page, and then opens the stored run. */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { barriersOn, describeInBrowser, launchBrowser } from '../../results/report/testdata/browser.ts';

const main = join(import.meta.dirname, '../main.ts');

describeInBrowser('a cluster that is controlled from its web page', () => {
  let store: string;
  let lab: ChildProcess;
  let exitCode: Promise<unknown>;
  let browser: Browser;
  let page: Page;
  const complaints: string[] = [];

  beforeAll(async () => {
    store = await mkdtemp(join(tmpdir(), 'raft-lab-play-'));
    const args = ['test', '--manual', '--cluster', 'process', '--nodes', '3', '--out', store];
    lab = spawn(process.execPath, ['--conditions=raft-lab:source', main, ...args], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    exitCode = new Promise((resolve) => lab.once('exit', resolve));
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 1_000 } });
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    await page.goto(await linkFrom(lab));
  });
  afterAll(async () => {
    await browser.close();
    lab.kill('SIGINT');
    await exitCode;
    // Deleting the run store also makes the web server process exit.
    await rm(store, { recursive: true });
  });

  const numbers = () => page.locator('#numbers');
  const isWithin = (width: number) => page.evaluate(`document.documentElement.scrollWidth <= ${width}`);

  test('injects and heals a partition by keyboard, and has no accessibility violations', async () => {
    await page.locator('.leader .name').first().waitFor();
    const leader = (await page.locator('.leader .name').first().textContent()) ?? '';
    const card = page.locator(`.nodes [data-node=${leader}]`);
    await card.focus();
    await page.keyboard.press('Enter');
    const isolate = page.locator(`#isolate-${leader}`);
    await isolate.focus();
    await page.keyboard.press('Enter');
    await page.locator(`#isolate-${leader}[data-act*=rejoin]`).waitFor();
    expect(await page.locator('.link.cut').count()).toBe(2);
    await numbers().getByText(`isolate ${leader}`).waitFor();
    // Wait until the other nodes have elected a new leader.
    await page.locator(`.leader[data-node]:not([data-node=${leader}])`).waitFor();
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await barriersOn(page)).toEqual([]);
    }
    // At this width the timeline's first node names are scrolled out of view.
    await page.setViewportSize({ width: 1_000, height: 800 });
    await page.locator('.end-label').first().waitFor();
    await page.setViewportSize({ width: 390, height: 800 });
    expect(await isWithin(390)).toBe(true);
    // The focus is now on the button that heals the partition, so Enter presses it.
    await page.keyboard.press('Enter');
    await page.locator(`#isolate-${leader}[data-act*=isolate]`).waitFor();
    await page.locator('.link.cut').first().waitFor({ state: 'detached' });
  });

  test('is checked after Ctrl-C, and the page links to the report', async () => {
    lab.kill('SIGINT');
    await page.locator('#outcome a').waitFor();
    expect(await exitCode).toBe(0);
    await page.locator('#outcome a').click();
    expect(await page.locator('header .badge').textContent()).toBe('pass');
    await page.goto(new URL('../..', page.url()).href);
    expect(await page.locator('.run').count()).toBe(1);
    expect(complaints).toEqual([]);
  });
});

async function linkFrom({ stderr }: ChildProcess): Promise<string> {
  if (stderr === null) throw new Error('the lab has no standard error');
  for await (const line of createInterface({ input: stderr })) {
    const [link] = /http:\S+/.exec(line) ?? [];
    if (link === undefined) continue;
    // Drain the remaining output, so that the lab does not block on a full pipe.
    stderr.resume();
    return link;
  }
  throw new Error('the lab exited without printing a link');
}
