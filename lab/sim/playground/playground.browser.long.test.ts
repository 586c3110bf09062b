/** The page as a reader uses it: scenes, an experiment by clicks and keys, and links that lead back. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { barriersOn, describeInBrowser, launchBrowser } from '../../results/report/testdata/browser.ts';
import { playgroundPage } from './build-page.ts';
import { openScene } from './open-scenario.ts';
import { drawPictures } from './pictures.ts';
import { scenes } from './scenarios/scenarios.ts';

const limitMs = 600_000;

test('the pictures of the documentation are as they are drawn now', async () => {
  for (const [name, svg] of await drawPictures()) {
    const file = new URL(`../../../docs/pictures/${name}`, import.meta.url);
    expect({ name, svg: await readFile(file, 'utf8') }).toEqual({ name, svg });
  }
});

describeInBrowser('the playground', () => {
  let folder: string;
  let browser: Browser;
  let page: Page;
  let url: string;
  const complaints: string[] = [];
  const requests: string[] = [];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'raft-lab-playground-'));
    const file = join(folder, 'playground.html');
    await writeFile(file, await playgroundPage());
    url = pathToFileURL(file).href;
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    page.setDefaultTimeout(limitMs / 2);
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('console', (message) => complaints.push(message.text()));
    page.on('request', (request) => requests.push(request.url()));
  }, limitMs);

  afterAll(async () => {
    await browser.close();
    await rm(folder, { recursive: true });
  });

  const open = async (hash: string): Promise<void> => {
    // Another hash alone would not load the page anew.
    await page.goto('about:blank');
    await page.goto(`${url}${hash}`);
    await page.locator('.ring svg').waitFor();
  };
  const pause = async (): Promise<void> => {
    const button = page.getByRole('button', { name: 'pause', exact: true }).first();
    if (await button.isVisible()) await button.click();
  };

  /** The leaders in the picture, as `n3 leads term 2`. */
  const drawnLeaders = async (): Promise<string[]> => {
    const texts = await page.locator('.ring .leader').allTextContents();
    return texts.map((text) => text.replace(/^(n\d)term (\d+).*$/, '$1 leads term $2'));
  };
  const claimed = /n\d leads term \d+/g;

  test.each([
    ['first-election', undefined, undefined],
    ['figure-8', /as the leader of term 3, before any entry of that term/, /Stale read on key x/],
    ['stale-read', /answers a read/, /Stale read on key x/],
  ])(
    'the scene %s tells itself to its end, and the picture agrees',
    async (name, rule, client) => {
      const scene = scenes.find((one) => one.name === name);
      if (scene === undefined) throw new RangeError(name);
      const { experiment, steps } = await openScene(scene);
      experiment.end();
      await open(`#scene=${name}`);
      for (let presses = 0; presses < 5; presses += 1)
        await page.getByRole('button', { name: 'faster' }).click();
      for (const [at, { says }] of steps.entries()) {
        await page.locator('.steps [aria-current=step]', { hasText: String(at + 1) }).waitFor();
        // It stops by itself.
        await page.getByRole('button', { name: 'play', exact: true }).waitFor();
        expect(await page.locator('.says').innerText()).toBe(says.en);
        expect(await drawnLeaders()).toEqual(expect.arrayContaining(says.en.match(claimed) ?? []));
        if (at < steps.length - 1) await page.getByRole('button', { name: 'Continue' }).click();
      }
      const lights = page.locator('.light');
      expect(await lights.nth(0).innerText()).toMatch(rule ?? /No rule of Raft was broken/);
      expect(await lights.nth(1).innerText()).toMatch(client ?? /No client was told anything wrong/);
      await page.getByRole('button', { name: /^Next scene/ }).click();
      await page.locator('.steps [aria-current=step]', { hasText: '1' }).waitFor();
      expect(await page.locator('.says').innerText()).not.toBe(steps.at(-1)?.says.en);
    },
    limitMs,
  );

  test(
    'a key that is pressed while a scene is prepared does no harm',
    async () => {
      await page.goto('about:blank');
      await page.goto(`${url}#scene=figure-7`, { waitUntil: 'commit' });
      for (const key of ['ArrowLeft', ' ', 'ArrowRight']) await page.keyboard.press(key);
      await page.locator('.ring svg').waitFor();
      expect(complaints).toEqual([]);
    },
    limitMs,
  );

  test(
    'an experiment made by clicks opens again from its link, and is the same',
    async () => {
      await open('#scene=a-write');
      await pause();
      await page.locator('.nodes button', { hasText: 'n1' }).click();
      await page.getByRole('button', { name: 'write x' }).click();
      await page.getByRole('button', { name: 'cut off', exact: true }).click();
      await page.locator('.ring .cut').first().waitFor();
      await pause();
      await page.getByRole('button', { name: 'copy the link' }).click();
      await page.waitForURL(/#made=/);
      const digest = await page.locator('main').getAttribute('data-digest');
      const hash = await page.evaluate<string>('location.hash');
      await open(hash);
      expect(await page.locator('main').getAttribute('data-digest')).toBe(digest);
      expect(await page.locator('.ring .cut').count()).toBe(4);
    },
    limitMs,
  );

  test(
    'goes step by step with the keyboard, and back',
    async () => {
      await open('#scene=a-write');
      await pause();
      await page.locator('main').click({ position: { x: 2, y: 2 } });
      const time = page.locator('output');
      const seconds = async () => Number.parseFloat(await time.innerText());
      /** Several steps may lie within the millisecond that is shown. */
      const pressUntil = async (key: string, isThere: (now: number) => boolean) => {
        for (let presses = 0; presses < 50 && !isThere(await seconds()); presses++) {
          await page.keyboard.press(key);
          await page.waitForTimeout(100);
        }
        return seconds();
      };
      const before = await seconds();
      const after = await pressUntil('ArrowRight', (now) => now !== before);
      expect(after).toBeGreaterThan(before);
      expect(await pressUntil('ArrowLeft', (now) => now !== after)).toBeLessThan(after);
    },
    limitMs,
  );

  test(
    'a mutant opens on the moment in which it is caught',
    async () => {
      await open('#mutant=is-disturbed&seed=1');
      await page.locator('.light.fail').waitFor();
      expect(await page.locator('.light.fail').innerText()).toMatch(/A rule of Raft was broken/);
    },
    limitMs,
  );

  test(
    'asks a node one rule, and shows the conversation',
    async () => {
      await open('#scene=a-write');
      await pause();
      await page.getByText('Ask a rule').click();
      await page.getByRole('combobox', { name: 'Question' }).selectOption('one-vote');
      await page.getByText('The node keeps the rule.').waitFor();
      await page.getByRole('combobox', { name: 'node', exact: true }).selectOption('votes-twice');
      await page.getByText('The node breaks the rule.').waitFor();
      expect(await page.locator('pre').last().innerText()).toContain('n1 → n3  term 20, vote granted');
    },
    limitMs,
  );

  test(
    'a damaged link is told of, and shows the first scene',
    async () => {
      await open('#made=%7B');
      expect(await page.locator('.notice').innerText()).toMatch(/cut short/);
    },
    limitMs,
  );

  test.each([
    ['light', 1_280, 'en'],
    ['dark', 390, 'zh'],
  ] as const)(
    'keeps nobody out: %s, %i px, %s',
    async (colorScheme, width, language) => {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 800 });
      await open('#scene=stale-read&at=1380');
      await page.getByRole('combobox').last().waitFor();
      await page.locator('header select').last().selectOption(language);
      await pause();
      await page.locator('.nodes button').first().click();
      await page.locator('summary').first().click();
      expect(await barriersOn(page)).toEqual([]);
      const tooWide = 'document.documentElement.scrollWidth - document.documentElement.clientWidth';
      expect(await page.evaluate(tooWide)).toBe(0);
    },
    limitMs,
  );

  test('needs no network, and complains of nothing', () => {
    expect(requests.filter((one) => !one.startsWith('file:') && one !== 'about:blank')).toEqual([]);
    expect(complaints).toEqual([]);
  });
});
