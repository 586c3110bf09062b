/** Opens the playground from the tutorial's page, with the code in the editor. */
import { expect, test } from '@jest/globals';
import { loadTutorialSite } from '../../../cli/handout/tutorial-site.ts';
import { describeInBrowser, launchBrowser } from '../../../results/report/testdata/browser.ts';
import { servePlayground, tutorialPath } from '../../../results/serve/playground-server.ts';
import { findPyodide } from '../runtime/pyodide-files.ts';
import { loadPlaygroundPage } from '../playground/build-page.ts';
import { laptop, solutionOf, TutorialPage } from './testing/tutorial-page.ts';

const offered = ['write x', 'read x', 'kill', 'cut power', 'pause', 'isolate'];

describeInBrowser("the playground with the student's node", () => {
  test('elects, kills, partitions and steps, and an exception leads back to its line', async () => {
    const tutorial = { files: loadTutorialSite, pyodideFolder: findPyodide };
    await using server = await servePlayground(await loadPlaygroundPage(), tutorial, 0);
    await using browser = await launchBrowser();
    const context = await browser.newContext({ viewport: laptop });
    const errors: string[] = [];
    context.on('weberror', (error) => errors.push(error.error().message));
    const tab = await TutorialPage.open(context, server.url + tutorialPath);
    const { page } = tab;
    const failing = "throw new Error('no reads');";
    const source = (await solutionOf('typescript', '1.3'))
      .replace('becomeLeader(): void {', "$& console.log('I lead');")
      .replace(/onRead\(.*\{/, `$& ${failing}`);
    await tab.paste(source);
    await page.click('#playground');

    const frame = page.frameLocator('dialog iframe');
    const click = (name: string) => frame.getByRole('button', { name, exact: true }).first().click();
    const leader = frame.locator('.nodes .leader.up').first();
    const narration = (): Promise<string> => frame.locator('.narrator').innerText();
    /** Returns what the page says about the message at which the step ends. */
    const step = async (key: string): Promise<string> => {
      const before = await narration();
      await page.keyboard.press(key);
      for (;;) {
        const said = await narration();
        if (said !== before && /^\d/.test(said)) return said;
        await page.waitForTimeout(20);
      }
    };

    await frame.getByRole('button', { name: 'faster' }).click({ clickCount: 3 });
    await leader.waitFor();
    await click('pause');
    await leader.click();
    const first = await leader.locator('b').innerText();
    expect(await frame.locator('.prints').innerText()).toContain(`${first}  I lead`);
    expect(await frame.locator('.acts .buttons button').allInnerTexts()).toEqual(offered);
    await click('kill');
    await frame.locator('.nodes .down', { hasText: first }).waitFor();
    await click('play');
    await leader.waitFor();
    await click('pause');
    await leader.click();
    const second = await leader.locator('b').innerText();
    expect(second).not.toBe(first);

    await click('isolate');
    await frame.locator('.ring .cut').nth(3).waitFor({ state: 'attached' });
    let said = await step('ArrowRight');
    while (!said.includes(`Lost between ${second} and`)) said = await step('ArrowRight');
    await step('ArrowRight');
    expect(await step('ArrowLeft')).toBe(said);

    await click('read x');
    await click('play');
    const line = source.split('\n').findIndex((text) => text.includes(failing)) + 1;
    await click(`raft.ts:${line}`);
    await page.locator('dialog iframe').waitFor({ state: 'detached' });
    await page.locator('.cm-lineNumbers .cm-activeLineGutter', { hasText: String(line) }).waitFor();
    expect(errors).toEqual([]);
  });
});
