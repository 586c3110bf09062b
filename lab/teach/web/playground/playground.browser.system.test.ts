/** Tests the playground in a real browser: scenarios, mouse and keyboard input, and shareable links. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { expectGolden } from '../../../support/testing/golden.ts';
import { barriersOn, describeInBrowser, launchBrowser } from '../../../results/report/testdata/browser.ts';
import { playgroundPage } from './build-page.ts';
import { openScenario } from './open-scenario.ts';
import { renderPictures } from './pictures/pictures.ts';
import { scenarios } from './scenarios/scenarios.ts';

test('the pictures in the documentation are up to date', async () => {
  for (const [name, svg] of await renderPictures()) {
    const file = new URL(`../../../../docs/pictures/${name}`, import.meta.url);
    expectGolden(svg, file);
  }
});

describeInBrowser('the playground', () => {
  let folder: string;
  let browser: Browser;
  let page: Page;
  let url: string;
  const consoleOutput: string[] = [];
  const requests: string[] = [];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'raft-lab-playground-'));
    const file = join(folder, 'playground.html');
    await writeFile(file, await playgroundPage());
    url = pathToFileURL(file).href;
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    page.on('pageerror', (error) => consoleOutput.push(error.message));
    page.on('console', (message) => consoleOutput.push(message.text()));
    page.on('request', (request) => requests.push(request.url()));
  });

  afterAll(async () => {
    await browser.close();
    await rm(folder, { recursive: true });
  });

  const open = async (hash: string): Promise<void> => {
    // Changing only the hash would not reload the page.
    await page.goto('about:blank');
    await page.goto(`${url}${hash}`);
    await page.locator('.ring svg').waitFor();
  };
  const pause = async (): Promise<void> => {
    const button = page.getByRole('button', { name: 'pause', exact: true }).first();
    if (await button.isVisible()) await button.click();
  };

  /** Returns the leaders that the ring diagram of the cluster shows, each formatted as `n3 leads term 2`. */
  const shownLeaders = async (): Promise<string[]> => {
    const texts = await page.locator('.ring .leader').allTextContents();
    return texts.map((text) => text.replace(/^(n\d)term (\d+).*$/, '$1 leads term $2'));
  };
  const claimed = /n\d leads term \d+/g;

  test.each([
    ['first-election', undefined],
    ['figure-8', 'commits-own-term'],
    ['stale-read', 'reads-need-round'],
  ])('the scenario %s plays to its end, and the diagram agrees with the narration', async (name, rule) => {
    const scenario = scenarios.find((candidate) => candidate.name === name);
    if (scenario === undefined) throw new RangeError(name);
    const { experiment, steps } = await openScenario(scenario);
    experiment.end();
    await open(`#scenario=${name}`);
    for (let presses = 0; presses < 5; presses += 1)
      await page.getByRole('button', { name: 'faster' }).click();
    for (const [at, { sentence }] of steps.entries()) {
      await page.locator('.steps [aria-current=step]', { hasText: String(at + 1) }).waitFor();
      // Playback pauses automatically at each step.
      await page.getByRole('button', { name: 'play', exact: true }).waitFor();
      expect(await page.locator('.sentence').innerText()).toBe(sentence.en);
      expect(await shownLeaders()).toEqual(expect.arrayContaining(sentence.en.match(claimed) ?? []));
      if (at < steps.length - 1) await page.getByRole('button', { name: 'Continue' }).click();
    }
    const alerts = page.locator('.alert');
    expect(experiment.alerts.rule?.ruleName).toBe(rule);
    for (const [at, alert] of [experiment.alerts.rule, experiment.alerts.client].entries()) {
      expect(await alerts.nth(at).getAttribute('class')).toContain(rule === undefined ? 'pass' : 'fail');
      if (rule !== undefined) expect(await alerts.nth(at).innerText()).toContain(alert?.message);
    }
    await page.getByRole('button', { name: /^Next tour/ }).click();
    await page.locator('.steps [aria-current=step]', { hasText: '1' }).waitFor();
    expect(await page.locator('.sentence').innerText()).not.toBe(steps.at(-1)?.sentence.en);
  });

  test('pressing keys while a scenario is loading causes no error', async () => {
    await page.goto('about:blank');
    await page.goto(`${url}#scenario=figure-7`, { waitUntil: 'commit' });
    for (const key of ['ArrowLeft', ' ', 'ArrowRight']) await page.keyboard.press(key);
    await page.locator('.ring svg').waitFor();
    expect(consoleOutput).toEqual([]);
  });

  test('the link to a manual experiment reproduces the same run', async () => {
    await open('#scenario=a-write');
    await pause();
    await page.locator('.nodes button', { hasText: 'n1' }).click();
    await page.getByRole('button', { name: 'write x' }).click();
    await page.getByRole('button', { name: 'isolate', exact: true }).click();
    await page.locator('.ring .cut').first().waitFor();
    await pause();
    await page.getByRole('button', { name: 'copy link' }).click();
    await page.waitForURL(/#made=/);
    const digest = await page.locator('main').getAttribute('data-digest');
    const hash = await page.evaluate<string>('location.hash');
    await open(hash);
    expect(await page.locator('main').getAttribute('data-digest')).toBe(digest);
    expect(await page.locator('.ring .cut').count()).toBe(4);
  });

  test('steps forwards and backwards with the keyboard', async () => {
    await open('#scenario=a-write');
    await pause();
    await page.locator('main').click({ position: { x: 2, y: 2 } });
    const time = page.locator('output');
    const seconds = async () => Number.parseFloat(await time.innerText());
    /**
     * Presses the key until the displayed time satisfies `isThere`. One press may not be enough, because
     * several events can fall within the same displayed millisecond.
     */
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
  });

  test('a mutant link opens just before the violation', async () => {
    await open('#mutant=is-disturbed&seed=1');
    await page.locator('.alert.fail').waitFor();
    expect(await page.locator('.alert').first().getAttribute('class')).toContain('fail');
  });

  test('runs one conformance test case and shows its messages', async () => {
    await open('#scenario=a-write');
    await pause();
    await page.locator('.test-case summary').click();
    await page.locator('select[name=testCase]').selectOption('one-vote');
    await page.locator('.test-case [role=status].pass').waitFor();
    await page.locator('select[name=mutant]').selectOption('votes-twice');
    await page.locator('.test-case [role=status].fail').waitFor();
    expect(await page.locator('pre').last().innerText()).toMatch(/n1 → n3 .*20.*granted/);
  });

  test('an invalid link shows a notice and opens the first scenario', async () => {
    await open('#made=%7B');
    expect(await page.locator('.notice').isVisible()).toBe(true);
    expect(await page.locator('header select').first().inputValue()).toBe(scenarios[0]?.name);
  });

  // A browser's own bars leave about 650 of a laptop's 768 rows.
  test.each([
    [1_366, 650, 'no node'],
    [1_366, 768, 'a node'],
    [1_920, 950, 'a node'],
  ])('at %i × %i with %s selected, every row of the timeline is in view', async (width, height, selected) => {
    await page.setViewportSize({ width, height });
    await open('#scenario=stale-read&at=1380');
    await pause();
    if (selected === 'a node') await page.locator('.nodes button').first().click();
    await page
      .locator(selected === 'a node' ? '.acts' : '.alert.fail')
      .first()
      .waitFor();
    const box = await page.locator('.space-time svg').boundingBox();
    if (box === null) throw new Error('the timeline is hidden');
    expect(box.y + box.height).toBeLessThanOrEqual(height);
    expect(await page.evaluate('scrollY')).toBe(0);
    const labels = await page.locator('.space-time text:not(.end-label)', { hasText: /^n\d$/ }).all();
    const heights = await Promise.all(labels.map(async (label) => (await label.boundingBox())?.height ?? 0));
    expect(heights.map((each) => each >= 12)).toEqual([true, true, true, true, true]);
  });

  test.each([
    ['light', 1_280, 'en'],
    ['dark', 390, 'zh'],
    ['light', 390, 'en'],
  ] as const)('passes the accessibility check: %s, %i px, %s', async (colorScheme, width, language) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    await open('#scenario=stale-read&at=1380');
    await page.getByRole('combobox').last().waitFor();
    await page.locator('header select').last().selectOption(language);
    await pause();
    await page.locator('.nodes button').first().click();
    await page.locator('summary').first().click();
    expect(await barriersOn(page)).toEqual([]);
    const tooWide = 'document.documentElement.scrollWidth - document.documentElement.clientWidth';
    expect(await page.evaluate(tooWide)).toBe(0);
  });

  test('makes no network requests and logs no errors', () => {
    expect(requests.filter((address) => !address.startsWith('file:') && address !== 'about:blank')).toEqual(
      [],
    );
    expect(consoleOutput).toEqual([]);
  });
});
