/** Compares the results of the tutorial's page with the command line's, in both languages. */
import { writeFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../../cli/testdata/command-line.ts';
import type { FailureScreen } from '../../../results/report/failure-screen.ts';
import { describeInBrowser } from '../../../results/report/testdata/browser.ts';
import type { ProgrammingLanguage } from '../runtime/languages.ts';
import { guestSimulator } from '../../sim/simulator/guest-simulator.ts';
import { selectionOf } from '../../stages/selection.ts';
import { memoryTestbed } from '../../stages/memory-testbed.ts';
import { checkpointsOf } from '../../tutorial/checkpoint.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { buildGuest, edited, lineOf, writeSolution } from '../../tutorial/testing/solution.ts';
import { solutionOf, TutorialPage } from './testing/tutorial-page.ts';
import { serveSite } from './testdata/served-site.ts';

const steps = await readSteps();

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
    const { evidence } = await checkpointsOf(memoryTestbed(guestSimulator(program), 'en'), {
      shrink: false,
    }).run(
      { out: '', signal: new AbortController().signal },
      selectionOf({ search: steps.find(({ id }) => id === '1.4')?.search }),
    );
    const [run] = evidence?.search?.evidence.runs ?? [];
    expect(await tab.check(source)).toMatchObject({ step: '1.4', verdict: 'fail' });
    expect(await tab.page.textContent('[data-label=seed]')).toBe(
      `${run?.judgement.facts.plan.seed}, digest ${run?.inMemory?.digest}`,
    );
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
});
