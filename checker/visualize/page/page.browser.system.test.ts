/** Tests the visualization in a browser, as a user would use it. */
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import {
  barriersOn,
  describeInBrowser,
  launchBrowser,
} from '../../../lab/results/report/testdata/browser.ts';
import { checkOperationsVerbose } from '../../check.ts';
import { register, type RegisterInput, type RegisterOutput } from '../../models/register.ts';
import type { Operation } from '../../operation.ts';
import { visualizeHistory } from '../visualize-history.ts';
import { goldenFile } from '../../testing/golden.ts';

type RegisterOperation = Operation<RegisterInput<string | null>, RegisterOutput<string | null>>;

/** Each key has two sequential writes and a read. On one key the read is stale. */
const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'stale'];
const history = keys.flatMap((key, place): RegisterOperation[] => {
  const operation = (step: number) => ({
    id: place * 3 + step,
    process: step,
    outcome: 'ok' as const,
    call: step * 20,
    return: step * 20 + 10,
  });
  return [
    { ...operation(0), input: { f: 'write', key, value: 'old' }, output: {} },
    { ...operation(1), input: { f: 'write', key, value: 'new' }, output: {} },
    { ...operation(2), input: { f: 'read', key }, output: { value: key === 'stale' ? 'old' : 'new' } },
  ];
});

const { expectGolden } = goldenFile(import.meta.dirname, 'page');

describeInBrowser('the visualization', () => {
  let browser: Browser;
  let page: Page;
  const complaints: string[] = [];

  beforeAll(async () => {
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
  });
  afterAll(() => browser.close());
  beforeEach(async () => {
    const model = register({ initial: null });
    const result = checkOperationsVerbose(model, history);
    const annotations = [{ row: 'faults', label: 'a cut', from: 5, to: 30 }];
    // Load a new document, so that the previous script's observers are gone.
    await page.goto('about:blank');
    await page.setContent(visualizeHistory({ model, history, result, annotations }));
  });

  const picture = (key: string) => page.getByRole('slider', { name: `Operations on key ${key}` });
  const details = () => page.locator('footer').innerText();
  /**
   * Clicks in a key's canvas at time `position`. Row 0 shows the state, and the following rows the processes.
   */
  const click = async (key: string, row: number, position: number) => {
    // The whole history, with its margins, spans the width to the right of the row labels.
    const [from, to, gutter] = [-0.5, 53, 84];
    const left = gutter + ((position - from) / (to - from)) * (1_280 - gutter);
    await picture(key).click({ position: { x: left, y: row * 24 + 12 } });
  };

  test('lists the keys with the illegal one first, and starts with its violation selected', async () => {
    const headings = await page.locator('h2').allInnerTexts();
    expect(headings.slice(0, 2)).toEqual(['Key stale illegal: stale read', 'Key a linearizable']);
    expect(await details()).toMatch(/read → "old".*State "new" → impossible/s);
    expectGolden(await details());
  });

  test('a click on an operation shows the state before and after it', async () => {
    await page.getByRole('button', { name: 'Whole history' }).click();
    await click('a', 2, 25);
    expect(await details()).toMatch(/write "new" process 1, 20 to 30.*number 2 of 3.*State "old" → "new"/s);
    await click('a', 3, 45);
    expect(await details()).toMatch(/read → "new".*State "new" unchanged/s);
    // A click in the state row selects the operation that produced that state.
    await click('a', 0, 15);
    expect(await details()).toMatch(/write "old".*State null → "old"/s);
  });

  test('arrow keys step through the linearization', async () => {
    const labels: (string | null)[] = [];
    await picture('b').focus();
    for (const key of ['ArrowRight', 'ArrowRight', 'End', 'ArrowLeft', 'Home']) {
      await page.keyboard.press(key);
      labels.push(await picture('b').getAttribute('aria-valuetext'));
    }
    const [first, second, third] = [
      'write "old", state "old"',
      'write "new", state "new"',
      'read → "new", state "new"',
    ];
    expect(labels).toEqual([first, second, third, second, first]);
  });

  test('an annotation without an end reaches the right edge', async () => {
    const model = register({ initial: null });
    const result = checkOperationsVerbose(model, history);
    const annotations = [{ row: 'faults', label: 'a cut', from: 5, to: Infinity }];
    await page.goto('about:blank');
    await page.setContent(visualizeHistory({ model, history, result, annotations }));
    await page.evaluate('new Promise(requestAnimationFrame)');
    const opacity = "document.getElementById('axis').getContext('2d').getImageData(1270, 34, 1, 1).data[3]";
    expect(await page.evaluate(opacity)).toBeGreaterThan(0);
  });

  test('a click that slips off a canvas logs no error', async () => {
    const { y = 0 } = (await picture('a').boundingBox()) ?? {};
    await page.mouse.move(600, y + 2);
    await page.mouse.down();
    await page.mouse.move(600, y - 2);
    await page.mouse.up();
    await page.evaluate('new Promise(requestAnimationFrame)');
    expect(complaints).toEqual([]);
  });

  test('a key is found by its name', async () => {
    await page.getByRole('searchbox').fill('sta');
    expect(await page.locator('h2').allInnerTexts()).toEqual(['Key stale illegal: stale read']);
  });

  test('is accessible, fits a phone screen, and logs no errors', async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await barriersOn(page)).toEqual([]);
    }
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(complaints).toEqual([]);
  });
});
