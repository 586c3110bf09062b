/**
 * Pages through the explanation of a failure on a phone-sized screen, and compares each displayed step with
 * the result of `buildStory`.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { unknownTerm } from '../../explain/diagram/moment.ts';
import type { StoryStep, Story } from '../../explain/story/story.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { recorded } from '../../explain/story/testdata/recorded.ts';
import { barriersOn, describeInBrowser, launchBrowser } from './testdata/browser.ts';
import { smallRunInfo } from './testdata/small-run.ts';
import { writeReports } from './write-reports.ts';

describe.each([
  ['en', 'light'],
  ['zh', 'dark'],
] as const)('in %s, %s', (language, colorScheme) => {
  describeInBrowser('the story of a failure', () => {
    let directory: string;
    let browser: Browser;
    let page: Page;
    let story: Story;

    beforeAll(async () => {
      directory = await mkdtemp(join(tmpdir(), 'raft-lab-story-'));
      const judgement = await recorded('real-early-ack');
      const built = buildStory(judgement);
      if (built === undefined) throw new Error('expected a run that fails');
      story = built;
      await writeReports(judgement, { ...smallRunInfo, directory });
      browser = await launchBrowser();
      page = await browser.newPage({
        viewport: { width: 390, height: 844 },
        hasTouch: true,
        locale: language,
        colorScheme,
      });
      await page.goto(pathToFileURL(join(directory, 'report.html')).href);
    });

    afterAll(async () => {
      await browser.close();
      await rm(directory, { recursive: true });
    });

    const visibleStep = '#story';
    const shown = async () => ({
      sentence: await page.locator(`${visibleStep} .sentence b`).innerText(),
      leaders: await page
        .locator(`${visibleStep} .node.leader`)
        .evaluateAll((nodes) => nodes.map((node) => (node as { dataset: { node: string } }).dataset.node)),
      terms: await page.locator('.fields tr:has([title=term]) .value > span').allInnerTexts(),
    });
    const expected = ({ sentence, moment }: StoryStep) => ({
      sentence: sentence[language],
      leaders: moment.nodes
        .filter(({ role, state }) => role === 'leader' && state === 'up')
        .map(({ id }) => id),
      terms: moment.nodes.flatMap(({ term }) => (term === unknownTerm ? [] : String(term))),
    });

    test('opens on the last step, and steps back to the first', async () => {
      const [first, last] = [story.steps[0], story.steps.at(-1)];
      if (first === undefined || last === undefined) throw new Error('expected steps');
      for (const step of story.steps.toReversed()) {
        expect(await shown()).toEqual(expected(step));
        await page.keyboard.press('ArrowLeft');
      }
      expect(await shown()).toEqual(expected(first));
      await page.click('.events [role=option]:last-child');
      expect(await shown()).toEqual(expected(last));
    });

    test('fits a phone screen and passes the accessibility check', async () => {
      const width = await page
        .locator('#story')
        .evaluate((element) => (element as { scrollWidth: number }).scrollWidth);
      expect(width).toBeLessThanOrEqual(390);
      expect(await barriersOn(page)).toEqual([]);
    });
  });
});
