/** Tests what follows the editor besides the checks: the live cluster, the language service and the viewer's frame. */
import { extname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import express from 'express';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { loadTutorialSite } from '../../../cli/handout/tutorial-site.ts';
import { barriersOn, describeInBrowser, launchBrowser } from '../../../results/report/testdata/browser.ts';
import { listen, type LocalServer } from '../../../results/serve/listen.ts';
import { edited } from '../../tutorial/testing/solution.ts';
import { findPyodide } from '../runtime/pyodide-files.ts';
import type { Site } from './build-site.ts';
import { laptop, solutionOf, TutorialPage } from './testing/tutorial-page.ts';

describeInBrowser("editing in the tutorial's page", () => {
  let site: Site;
  let browser: Browser;
  let server: LocalServer;
  const errors: string[] = [];

  beforeAll(async () => {
    site = await loadTutorialSite();
    const untyped = express.static(findPyodide() ?? '', {
      setHeaders: (response) => response.setHeader('Content-Type', 'application/octet-stream'),
    });
    const app = express()
      .use('/pyodide', untyped)
      .use(({ path }, response) => void response.type(extname(path)).send(site.get(path.slice(1))));
    [browser, server] = await Promise.all([launchBrowser(), listen(app, 0)]);
  });
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
    expect(errors.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    await server[Symbol.asyncDispose]();
  });

  async function open(options: BrowserContextOptions = {}): Promise<TutorialPage> {
    const context = await browser.newContext({ viewport: laptop, ...options });
    context.on('weberror', (error) => errors.push(error.error().message));
    return TutorialPage.open(context, `${server.url}index.html`);
  }

  test('the language service is at most 1.2 MB compressed, and has its notices', () => {
    const sizes = [...site].flatMap(([path, text]) =>
      path.startsWith('type-worker') ? gzipSync(text).length : [],
    );
    expect(sizes[0]).toBeLessThan(1.2e6);
    expect(site.get('licences.txt')).toMatch(/^typescript .*Apache[^]*ThirdPartyNotices/m);
  });

  test('in TypeScript, the cluster and the types follow each edit, and the viewer borrows the focus', async () => {
    const tab = await open();
    const { page } = tab;
    const { keyboard } = page;
    await page.locator('#live .client', { hasText: 'refused' }).waitFor();

    // The cursor starts in `tick`.
    await page.locator('.skip').press('Enter');
    await keyboard.insertText('this.currentTurm = 7;');
    await page.locator('.cm-lintRange-warning', { hasText: 'currentTurm' }).waitFor();
    await page.locator('#live .fields li', { hasText: 'currentTurm 7' }).waitFor();
    await keyboard.type('HEARTB');
    await page.locator('.cm-tooltip-autocomplete li', { hasText: 'HEARTBEAT_MS' }).click();
    await keyboard.press('ControlOrMeta+Home');
    await page.locator('.cm-line', { hasText: /^import .*HEARTBEAT_MS/ }).waitFor();

    await page.locator('#live').getByRole('button', { name: 'pause' }).click();
    await page.selectOption('#sections', '1.2');
    const mistyped = `${await solutionOf('typescript', '1.1')}\nconst wrong: number = '';`;
    const { step, line } = await tab.check(mistyped);
    expect([step, line]).toEqual(['1.2', expect.any(Number)]);
    await page.locator('#live .leader').waitFor();
    expect(await barriersOn(page)).toEqual([]);

    const view = page.frameLocator('#viewer iframe');
    await page.locator('#open-viewer').press('Enter');
    await page.waitForFunction("document.activeElement.tagName === 'IFRAME'");
    await keyboard.press('Escape');
    await page.locator('#open-viewer:focus').waitFor();
    await keyboard.press('Control+Enter');
    await view.locator('[data-do=edit]').click();
    await page.locator('.cm-focused').waitFor();
    await page.locator('.cm-activeLineGutter').getByText(String(line), { exact: true }).waitFor();
  });

  test('Python loads without media types, and with reduced motion its cluster is a still picture', async () => {
    const tab = await open({ reducedMotion: 'reduce' });
    const { page } = tab;
    expect((await tab.choose('python')).verdict).not.toBe('error');
    await tab.paste(edited(await tab.source(), 'self.current_term = 0', 'self.current_term = 7'));
    await page.locator('#live .fields li', { hasText: 'current_term 7' }).waitFor();
    expect(await page.innerText('#live-time')).toBe('2.00 s');
    await page.locator('#live').getByRole('button', { name: 'kill' }).click();
    await page.locator('#live .down[data-node=n1]').waitFor();
  });
});
