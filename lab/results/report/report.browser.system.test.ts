/** Tests zooming, hovering and selecting in `report.html`. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { judge } from '../../check/verdict.ts';
import { describeInBrowser, launchBrowser } from './testdata/browser.ts';
import { smallRun, smallRunInfo } from './testdata/small-run.ts';
import { smallTraces } from './testdata/small-traces.ts';
import { writeReports } from './write-reports.ts';

/** The maximum number of times that a wait polls the page. The polls are 25 ms apart. */
const triesMax = 400;

describeInBrowser('the report in a browser', () => {
  let directory: string;
  let browser: Browser;
  let page: Page;
  const consoleOutput: string[] = [];
  const requests: string[] = [];

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-page-'));
    const run = { ...smallRun({ stale: true }), traces: smallTraces };
    await writeReports(judge(run), { ...smallRunInfo, directory });
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_200, height: 900 }, hasTouch: true });
    page.on('console', (message) => consoleOutput.push(message.text()));
    page.on('pageerror', (error) => consoleOutput.push(error.message));
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(pathToFileURL(join(directory, 'report.html')).href);
    await visibleSeconds((us) => us > 0);
  });

  afterAll(async () => {
    await browser.close();
    await rm(directory, { recursive: true });
  });

  /** Waits until the length of the visible time range satisfies `wanted`, and returns it in seconds. */
  async function visibleSeconds(wanted: (seconds: number) => boolean): Promise<number> {
    let seconds = Number.NaN;
    for (let tries = 0; tries < triesMax; tries += 1) {
      seconds = Number.parseFloat(await page.locator('#span').innerText());
      if (wanted(seconds)) return seconds;
      await page.waitForTimeout(25);
    }
    throw new Error(`timed out waiting for the visible range to change from ${seconds} s`);
  }

  /** Counts the non-transparent pixels of the timeline. */
  async function painted(): Promise<number> {
    return page.locator('#timeline').evaluate((canvas) => {
      const { width, height } = canvas as unknown as { width: number; height: number };
      const drawing = canvas as unknown as {
        getContext(kind: '2d'): { getImageData(...box: number[]): { data: Uint8ClampedArray } };
      };
      const { data } = drawing.getContext('2d').getImageData(0, 0, width, height);
      return data.filter((alpha, at) => at % 4 === 3 && alpha > 0).length;
    });
  }

  /**
   * Returns the screen coordinates of a point in the timeline's node rows, at the given fraction of its
   * width.
   */
  async function positionOf(share: number): Promise<[x: number, y: number]> {
    const box = await page.locator('#timeline').boundingBox();
    if (box === null) throw new Error('expected the timeline to be on the page');
    return [box.x + 92 + (box.width - 92 - 12) * share, box.y + 100];
  }

  test('opens the timeline on the evidence, and draws the whole run', async () => {
    expect(await visibleSeconds((seconds) => seconds < 1)).toBeGreaterThan(0.5);
    await page.click('#zoom-all');
    expect(await visibleSeconds((seconds) => seconds > 1.8)).toBeCloseTo(1.98, 1);
    expect(await painted()).toBeGreaterThan(20_000);
  });

  test('zooms by button, key and wheel, and back to the whole run', async () => {
    await page.click('#zoom-in');
    const once = await visibleSeconds((seconds) => seconds < 1.9);
    await page.locator('#timeline').press('+');
    const twice = await visibleSeconds((seconds) => seconds < once * 0.9);
    await page.locator('#timeline').hover({ position: { x: 600, y: 200 } });
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, -200);
    await page.keyboard.up('Control');
    await visibleSeconds((seconds) => seconds < twice * 0.9);
    await page.click('#zoom-all');
    await visibleSeconds((seconds) => seconds > 1.8);
  });

  test('dragging over the overview selects the visible range', async () => {
    await page.locator('#overview').scrollIntoViewIfNeeded();
    const box = await page.locator('#overview').boundingBox();
    if (box === null) throw new Error('expected the overview to be on the page');
    await page.mouse.move(box.x + 300, box.y + 20);
    await page.mouse.down();
    await page.mouse.move(box.x + 350, box.y + 20, { steps: 4 });
    await page.mouse.up();
    await visibleSeconds((seconds) => seconds < 0.2);
    await page.click('#zoom-all');
  });

  test('evidence highlights its operations on the timeline, and a tooltip describes them', async () => {
    await page.click('#linearizable [data-lines]');
    await visibleSeconds((seconds) => seconds > 0.5 && seconds < 1);
    expect(await page.locator('#forget').isVisible()).toBe(true);
    // The stale read is near the right end of the timeline, in the second of the two rows that the evidence unfolds.
    const box = await page.locator('#timeline').boundingBox();
    if (box === null) throw new Error('expected the timeline to be on the page');
    const plotPx = box.width - 92 - 12;
    const lanesTop = box.height - 2 * 16;
    for (let right = 0; right < 140; right += 2) {
      await page.locator('#timeline').hover({ position: { x: 92 + plotPx - right, y: lanesTop + 16 + 8 } });
      const text = await page.locator('#tip').innerText();
      if (text.includes('v200')) {
        expect(text).toContain('client 1 at n2');
        await page.click('#forget');
        return;
      }
    }
    throw new Error('no tooltip in the lane of the stale read showed its value');
  });

  /** Returns the rows of the node table as text. */
  const rows = async () =>
    (await page.locator('#nodes tbody tr').allInnerTexts()).map((row) => row.trim().split(/\s+/).join(' '));

  test('the node table shows the time under the pointer, and keeps it when the pointer leaves', async () => {
    await page.click('#zoom-all');
    await page.click('#nodes summary');
    // Point at 0.5 s of the two-second run. By then n2 is the leader.
    const box = await page.locator('#timeline').boundingBox();
    if (box === null) throw new Error('expected the timeline to be on the page');
    const plotPx = box.width - 92 - 12;
    await page.locator('#timeline').hover({ position: { x: 92 + plotPx / 4, y: 80 } });
    await page.locator('#nodes b', { hasText: /^0\.(49|50)/ }).waitFor();
    const then = ['n1 follower 2', 'n2 leader 2', 'n3 follower 2'];
    expect(await rows()).toEqual(then);
    await page.locator('h2').first().hover();
    expect(await rows()).toEqual(then);
  });

  test('the keyboard and touch also move the cursor', async () => {
    const timeline = page.locator('#timeline');
    for (let presses = 0; presses < 25; presses += 1) await timeline.press('Shift+ArrowRight');
    await page.locator('#nodes b', { hasText: /^(0\.99|1\.0)/ }).waitFor();
    expect((await rows())[1]).toBe('n2 down');
    await page.touchscreen.tap(...(await positionOf(0.75)));
    await page.locator('#nodes b', { hasText: /^1\.4/ }).waitFor();
    expect((await rows())[2]).toBe('n3 leader 3');
  });

  test('each event of the story shows the messages that preceded it', async () => {
    const arrows = () => page.locator('#story figure line > title').allTextContents();
    const fourthEntry = expect.stringMatching(/^n2 → n1: \D*4$/);
    expect(await arrows()).toContainEqual(fourthEntry);
    await page.click('.events [role=option]:first-child');
    const votes = await page.locator('#story figure line.election > title').allTextContents();
    expect(votes).toContainEqual(expect.stringMatching(/^n2 → n1: \D*1$/));
    expect(await arrows()).not.toContainEqual(fourthEntry);
  });

  test('a button in the fault table zooms the timeline to that fault', async () => {
    await page.click('summary:has-text("2 faults")');
    await page.click('[data-step="kill-1"]');
    await visibleSeconds((seconds) => seconds < 0.6);
  });

  test('switches between the dark and the light theme', async () => {
    const background = () => page.evaluate('getComputedStyle(document.body).backgroundColor');
    const before = await background();
    await page.click('#theme');
    expect(await background()).not.toBe(before);
    await page.click('#theme');
    expect(await background()).toBe(before);
  });

  test('made no network requests and logged no errors', () => {
    expect(requests).toEqual([expect.stringMatching(/^file:.*report\.html$/)]);
    expect(consoleOutput).toEqual([]);
  });

  test('is shown in Chinese if the browser prefers Chinese', async () => {
    const context = await browser.newContext({ locale: 'zh-CN' });
    const chinese = await context.newPage();
    await chinese.goto(page.url());
    await chinese.locator('header h1[lang=zh]', { hasText: /\p{Script=Han}/u }).waitFor();
    await chinese.locator('.sides .fail p[lang=zh]', { hasText: /\p{Script=Han}/u }).waitFor();
    await context.close();
  });
});
