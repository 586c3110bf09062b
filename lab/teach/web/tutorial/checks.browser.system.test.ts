/** Tests the verdicts and messages of the tutorial's page, and compares them with the command line's. */
import { writeFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../../cli/testdata/command-line.ts';
import { searchPlan } from '../../../formats/plan/generate/plan-shape.ts';
import type { FailureScreen } from '../../../results/report/failure-screen.ts';
import { describeInBrowser } from '../../../results/report/testdata/browser.ts';
import type { ProgrammingLanguage } from '../runtime/languages.ts';
import { guestPlanLimits, guestSimulator } from '../../sim/simulator/guest-simulator.ts';
import { seedResult } from '../../../sim/simulator/seed-result.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { buildGuest, edited, writeSolution } from '../../tutorial/testing/solution.ts';
import { explained, inTick, solutionOf, TutorialPage } from './testing/tutorial-page.ts';
import { serveSite } from './testdata/served-site.ts';

const steps = await readSteps();
const lineOf = (source: string, text: string): number =>
  source.slice(0, source.indexOf(text)).split('\n').length;
describeInBrowser("a check in the tutorial's page", () => {
  const site = serveSite();

  /** The node of the command line, with the same bug. */
  async function starterWith(language: ProgrammingLanguage, step: string, from: string, to: string) {
    const cwd = await folder();
    const solution = await writeSolution(language, cwd, step);
    const source = edited(solution.source, from, to);
    await writeFile(solution.file, source);
    return { cwd, source };
  }

  /** Only the search starts n2 for this long. */
  async function expectSameDigest(
    tab: TutorialPage,
    language: ProgrammingLanguage,
    from: string,
    to: string,
  ): Promise<void> {
    const { cwd, source } = await starterWith(language, '1.4', from, to);
    const { program } = await buildGuest(cwd);
    const { shape, seeds = 1 } = steps.find(({ id }) => id === '1.4')?.search ?? {};
    const runSeed = async (number: number) =>
      seedResult(
        await guestSimulator(program).run({
          plan: searchPlan(guestPlanLimits, number, shape),
          mode: { stalls: true, shufflesInputs: true },
        }),
      );
    let result = await runSeed(1);
    while (result.verdict === 'pass' && result.seed < seeds) result = await runSeed(result.seed + 1);
    const { seed, verdict, digest } = result;
    expect(await tab.check(source)).toMatchObject({ step: '1.4', verdict });
    expect(await tab.page.textContent('[data-label=seed]')).toBe(`${seed}, digest ${digest}`);
    await tab.page.click('#open-viewer');
    await tab.page.frameLocator('#viewer iframe').locator('.story').waitFor();
    await tab.page.click('#close-viewer');
  }

  async function expectSolutionsPass(
    tab: TutorialPage,
    language: ProgrammingLanguage,
    some: typeof steps,
  ): Promise<void> {
    for (const { id } of some) {
      const at = steps.findIndex((step) => step.id === id);
      const next = steps[at + 1];
      const { step } = await tab.check(await solutionOf(language, id));
      const passed = await tab.page.locator('.progress .passed').count();
      expect({ id, step, passed }).toEqual({
        id,
        step: next?.optional === true ? undefined : next?.id,
        passed: at + 1,
      });
    }
  }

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

  test('Python loads on demand, reports errors with their lines, and passes the steps', async () => {
    site.hasPyodide = false;
    const tab = await site.open();
    expect(await tab.choose('python')).toMatchObject({ verdict: 'error' });
    expect(await tab.page.textContent('[data-label=fix]')).toMatch(/install pyodide@\d/);
    site.hasPyodide = true;
    const starter = await tab.source();
    const tick = '"""Called every 10 ms."""';
    const line = lineOf(starter, tick);
    expect(await tab.check(edited(starter, tick, 'if'))).toMatchObject({ verdict: 'invalid', line });
    expect(await tab.check(edited(starter, tick, 'while True: pass'))).toMatchObject({
      verdict: 'unfinished',
      line,
    });
    expect(await tab.check(edited(starter, tick, 'print("é"); {}["a"]'))).toMatchObject({
      verdict: 'fail',
      line,
    });
    expect(await tab.page.textContent('#printed')).toMatch(/é\n[^]*KeyError/);
    await tab.check(edited(starter, tick, '{}.term'));
    expect(await tab.page.textContent('#hint')).toContain('["term"]');
    expect(await tab.page.textContent('#printed')).not.toContain('simulation/');
    const [first, rest] = [steps.slice(2, 3), steps.slice(3, 4)];
    await expectSolutionsPass(tab, 'python', first);
    const term = '"term": self.current_term, "leader"';
    await expectSameDigest(
      tab,
      'python',
      term,
      '"term": 0 if ME == "n2" and now() > 7000 else self.current_term, "leader"',
    );
    await expectSolutionsPass(tab, 'python', rest);
    await tab.page.selectOption('#sections', '1.4');
    await Promise.all([tab.page.waitForEvent('download'), tab.page.click('#result .download-offer button')]);
  });

  test('a seed has the same verdict and digest as on the command line', async () => {
    const lie = "term: ME === 'n2' && now() > 7000 ? 0 : this.currentTerm, leader";
    await expectSameDigest(await site.open(), 'typescript', 'term: this.currentTerm, leader', lie);
  });

  test('a bug gets the verdict, step and line of the command line', async () => {
    const tab = await site.open();
    for (const [step, from, to] of [
      ['1.2', 'this.votedFor = ME;', ''],
      ['1.3', 'this.votes.clear();', ''],
      ['1.3', 'this.leader = ME;', 'this.leader = ME; Date.now();'],
    ] as const) {
      const { cwd, source } = await starterWith('typescript', step, from, to);
      const [{ stdout }, shown] = await Promise.all([raftLab(['verify', '--json'], cwd), tab.check(source)]);
      const {
        verdict = 'fail',
        headline,
        location,
        links,
      } = (JSON.parse(stdout) as { failure: FailureScreen }).failure;
      const next = links.find(([label]) => label === 'next step')?.[1].split(':')[0];
      expect(shown).toMatchObject({ verdict, headline, step: next, line: location?.line });
      await tab.page.click('#reset');
    }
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
    await page.waitForSelector('#welcome');
    await tab.check(await solutionOf('typescript', '1.1a'));
    expect(await page.locator('#welcome:not(:has(pre))').count()).toBe(1);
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
