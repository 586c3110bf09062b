/** Steps through a recording. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import type { Recording } from '../../formats/recording/recording.ts';
import { markup } from '../../support/escape.ts';
import { screenViewerPage } from './screen-viewer.ts';
import { barriersOn, describeInBrowser, launchBrowser } from './testdata/browser.ts';
import { markupText, smallRecording } from './testdata/small-recording.ts';

const screen = { headline: 'The logs differ.', steps: [{ label: '1.', text: 'n1 leads.' }], links: [] };
const pageOf = (changes: Partial<Recording> = {}): string =>
  screenViewerPage(screen, { recording: { ...smallRecording, ...changes }, positions: [2] });

describeInBrowser('the step-by-step view', () => {
  let browser: Browser;
  let page: Page;

  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => browser.close());
  beforeEach(async () => void (page = await browser.newPage({ viewport: { width: 1_366, height: 768 } })));
  afterEach(async () => {
    const errors = await page.pageErrors();
    await page.close();
    expect(errors).toEqual([]);
  });

  async function open(html = pageOf()): Promise<void> {
    await page.setContent(html);
    await page.locator('.sentence').waitFor();
  }
  const texts = (selector: string) => page.locator(selector).allTextContents();
  const place = async () => [...(await texts('.sentence b')), ...(await texts('.code .current .number'))];
  async function placeAfter(key: string): Promise<string[]> {
    await page.keyboard.press(key);
    return place();
  }
  const atMark = ['n2 ← n1: heartbeat', '11'];
  const safe = 'tr:has([title=safe]) td:last-child';

  test('opens at the mark, with the branch, the changes and the difference between the logs', async () => {
    await open();
    expect(await place()).toEqual(atMark);
    expect(await texts('.ran .number')).toEqual(['8', '9', '11', '13']);
    expect(await texts('.condition')).toEqual(['false']);
    expect(await texts(`${safe}.changed`)).toEqual(['0 3']);
    expect(await texts('.differs')).toEqual(['≠ 3']);
    expect(await texts('.entry.highlighted')).toEqual(['1 old']);
    expect(await texts('.entry')).toContain('1 new');

    expect(await page.locator('img').count()).toBe(0);
    for (const pane of ['.code', '.details', '.nodes'])
      expect(await page.textContent(pane)).toContain(markupText);
  });

  test('steps by line and by event, and skips repeated heartbeats unless they are wanted', async () => {
    await open();
    expect(await placeAfter('ArrowUp')).toContain('9');
    expect(await texts(safe)).toEqual(['0']);
    expect(await placeAfter('Shift+ArrowUp')).toContain('8');
    expect(await placeAfter('ArrowDown')).toContain('13');
    expect(await placeAfter('ArrowLeft')).toEqual(['n1 timer']);
    expect(await placeAfter('Shift+ArrowLeft')).toEqual(['n1 leads.']);
    expect(await placeAfter('f')).toEqual(atMark);
    expect(await texts('[role=option]')).toHaveLength(7);
    await page.locator('[name=routine]').press('Space');
    expect(await texts('[role=option]')).toHaveLength(205);
  });

  test('goes from a value to its writes, from a message to its sender, and back', async () => {
    await open();
    await page.focus('.entry.highlighted button');
    expect(await placeAfter('Enter')).toEqual(['n2 starts', '2']);
    expect(await placeAfter('Backspace')).toEqual(atMark);

    await page.focus('tr:has([title=alarm]) td button');
    expect(await placeAfter('Enter')).toContain('8');
    expect(await texts('.fields .highlighted')).toEqual(['250 251']);
    await page.keyboard.press('Enter');
    expect(await texts('.fields .highlighted')).toEqual(['249 250']);

    await page.getByText('go to the sender').press('Enter');
    expect(await place()).toEqual(['n1 timer', '5']);
    expect(await page.textContent('.sentence')).toContain('1.000 s');
  });

  test('a write without a line leads to its event, and an exception is the headline', async () => {
    const events = smallRecording.events.slice(0, 4).map((event, at) => ({
      ...event,
      writes: event.writes.map((write) => ({ ...write, at: undefined, position: undefined })),
      ...(at === 2 && { exception: { message: markupText } }),
    }));
    await open(pageOf({ lines: 'unordered', events, mark: undefined }));
    expect(await texts('h1')).toEqual([`n1 threw ${markupText}`]);
    expect(await place()).toEqual(['n1 timer']);
    expect(await texts('[data-do=nextLine], [data-do=edit]')).toEqual([]);
    await page.click(`${safe} button`);
    expect(await place()).toEqual(['n2 starts']);
  });

  test('in a frame, it sends the line to edit to its parent', async () => {
    const script = markup`<script>onmessage = ({ data }) => document.body.append(JSON.stringify(data))</script>`;
    await page.setContent(
      markup`${script}<iframe width="1300" height="600" srcdoc="${pageOf()}"></iframe>`.text,
    );
    await page.frameLocator('iframe').locator('[data-do=edit]').click();
    expect(await page.getByText('raftLab').textContent()).toBe('{"raftLab":"edit","line":11}');
  });

  test.each([
    [1_366, 'en', 'light', 'Events'],
    [390, 'zh', 'dark', '事件'],
  ] as const)(
    'at %i px, in %s and %s, it is accessible and keeps its controls in view',
    async (width, language, colorScheme, title) => {
      await page.setViewportSize({ width, height: 680 });
      await page.emulateMedia({ colorScheme });
      await open(pageOf().replace('<html', `<html data-language="${language}"`));
      expect(await texts('.events .bar b')).toEqual([title]);
      expect(await barriersOn(page)).toEqual([]);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      await page.locator(safe).scrollIntoViewIfNeeded();
      const { y = -1, height = 0 } = (await page.locator('.controls').boundingBox()) ?? {};
      expect(y).toBeGreaterThanOrEqual(0);
      expect(y + height).toBeLessThan(200);
    },
  );
});
