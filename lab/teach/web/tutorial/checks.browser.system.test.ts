/** Tests the verdicts and messages of the tutorial's page. */
import { expect, test } from '@jest/globals';
import { describeInBrowser } from '../../../results/report/testdata/browser.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { lineOf } from '../../tutorial/testing/solution.ts';
import { explained, inTick, solutionOf } from './testing/tutorial-page.ts';
import { serveSite } from './testdata/served-site.ts';

const steps = await readSteps();

describeInBrowser("a check in the tutorial's page", () => {
  const site = serveSite();

  test('the whole solution passes, and the page lists what it cannot test', async () => {
    const tab = await site.open();
    await tab.startFrom('6.5');
    await tab.page.waitForSelector('[data-stage="step 6.5"][data-outcome=skipped]');
    await tab.paste(await solutionOf('typescript', '6.5'));
    expect(await tab.result()).toMatchObject({ verdict: undefined });
    const left = await tab.page.locator('#left-over li').allTextContents();
    const crashPoints = steps
      .flatMap(({ cases }) => cases)
      .filter(({ crashPlan }) => crashPlan !== undefined);
    expect(crashPoints.filter(({ name }) => !left.join().includes(name))).toEqual([]);
    expect(left.filter((text) => text.includes('cluster'))).toHaveLength(
      steps.filter((step) => step.endsLab).length,
    );
  });

  test('the two lines on the first screen pass the first substep, the text follows, and hints open one by one', async () => {
    const tab = await site.open();
    const { page } = tab;
    expect(await page.innerText('#result')).not.toMatch(/[✗{]/);
    expect(await page.locator('#result .fail, .marked-line, #passed').count()).toBe(0);
    await tab.paste(inTick(await tab.source(), await page.innerText('#welcome pre')));
    await page.waitForSelector('#arrival');
    expect(await page.locator('.substeps .passed').count()).toBe(1);
    expect(await page.innerText('#chapter-text h2')).toContain('1.1b');
    for (const count of [1, 2]) {
      await page.click('#show-hint');
      expect(await page.locator('.step-hint p:visible').count()).toBe(count);
    }
    // A student who goes back to read is left there, until the next substep passes.
    await page.goBack();
    const introduction = page.locator('#chapter-text h2', { hasText: 'Lab 1' });
    await introduction.waitFor();
    await tab.check(await solutionOf('typescript', '1.1a'));
    expect([await introduction.count(), await page.locator('#welcome').count()]).toEqual([1, 0]);
    await tab.check(await solutionOf('typescript', '1.1c'));
    expect(await page.innerText('#chapter-text h2')).toContain('1.1d');
  });

  test('a failure shows before the earlier steps have run, and a recommendation can be waived', async () => {
    const tab = await site.open();
    const { page } = tab;
    await page.evaluate(`new MutationObserver(() => {
      if (document.querySelector('#waive')) window.stagesAtFailure ??= document.querySelectorAll('[data-stage]').length;
    }).observe(document.body, { childList: true, subtree: true })`);
    await tab.startFrom('4.2');
    await page.click('#waive');
    expect(await page.evaluate('stagesAtFailure')).toBe(1);
    expect(await page.textContent('[data-stage="step 4.2"][data-outcome=passed]')).toContain(
      'leader-without-majority-steps-down',
    );
    await page.click('#waived button');
    await page.waitForSelector(explained);
    expect(await page.getAttribute('#failure', 'data-step')).toBe('4.2');
  });

  test('a failure marks its line, and opens the viewer by keyboard', async () => {
    const tab = await site.open('1.2');
    const { page } = tab;
    await tab.paste(await solutionOf('typescript', '1.1'));
    expect(await tab.result()).toMatchObject({ step: '1.2', check: 'one-vote' });
    await page.click('#line');
    expect(await page.textContent('.marked-line')).toContain('voteGranted: true');
    await page.keyboard.press('Control+Enter');
    const viewer = page.frameLocator('#viewer iframe');
    const last = await viewer.locator('.story .sentence').innerText();
    await page.keyboard.press('ArrowLeft');
    await viewer.locator('.story .sentence', { hasNotText: last }).waitFor();
    await page.keyboard.press('Escape');
    await page.locator('#chapter').waitFor();
  });

  test('a syntax error, an exception, a loop and a blocked worker each get a message', async () => {
    const tab = await site.open();
    const starter = await tab.source();
    const line = lineOf(starter, 'tick(): void {') + 1;
    expect(await tab.check(inTick(starter, 'let a = ;'))).toMatchObject({ verdict: 'invalid', line });
    expect(await tab.check(inTick(starter, 'console.log({ a: 1 }); b();'))).toMatchObject({
      verdict: 'fail',
      line,
    });
    expect(await tab.page.textContent('#printed')).toMatch(/\{ a: 1 \}[^]*ReferenceError/);
    expect(await tab.page.textContent('#hint')).toContain('this.b');
    expect(await tab.check(inTick(starter, 'for (;;) {}'))).toMatchObject({ verdict: 'unfinished', line });
    // This match takes years, and has no loop that could be stopped.
    const blocking = inTick(starter, "console.log(/(a+)+b/.test('a'.repeat(60)));");
    expect(await tab.check(blocking)).toMatchObject({ verdict: 'undecided', line: undefined });
    await tab.paste(blocking);
    await tab.page.locator('[data-status=running][data-running]').waitFor();
    expect(await tab.check(await solutionOf('typescript', '1.1'))).toMatchObject({ step: '1.2' });
  });
});
