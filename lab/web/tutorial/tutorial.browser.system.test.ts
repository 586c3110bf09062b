/**
 * Tests the tutorial's page in Chromium, served as plain files under a base path.
 * @background
 */
import { execFileSync } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { Browser, BrowserContext } from 'playwright-core';
import { writeStarter } from '../../cli/handout/starter.ts';
import { tutorialSite, writeSite } from '../../cli/handout/tutorial-site.ts';
import { directory, folder, raftLab } from '../../cli/testdata/command-line.ts';
import { searchPlan } from '../../formats/plan/generate/plan-shape.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { barriersOn, describeInBrowser, launchBrowser } from '../../results/report/testdata/browser.ts';
import { listen, type LocalServer } from '../../results/serve/listen.ts';
import type { Language } from '../runtime/languages.ts';
import { findPyodide } from '../runtime/pyodide-files.ts';
import { playgroundPage } from '../playground/build-page.ts';
import { guestPlanLimits, guestSimulator } from '../../sim/simulator/guest-simulator.ts';
import { seedResult } from '../../sim/simulator/seed-result.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { buildGuest, edited, writeSolution } from '../../tutorial/testing/solution.ts';
import { laptop, solutionOf, TutorialPage } from './testing/tutorial-page.ts';
import express from 'express';

const base = 'any/where/';
const steps = await readSteps();
const explained = '[data-status=stopped], [data-status=done]';
const limitMs = 1_800_000;

const lineOf = (source: string, text: string): number =>
  source.slice(0, source.indexOf(text)).split('\n').length;
const inTick = (source: string, code: string): string =>
  edited(source, 'tick(): void {', `tick(): void {\n${code}\n`);

describeInBrowser("the tutorial's page", () => {
  let browser: Browser;
  let server: LocalServer;
  let context: BrowserContext;
  let hasPyodide: boolean;
  /** The paths that the server was asked for, also by workers. */
  let served: string[];
  let problems: string[];

  beforeAll(async () => {
    const site = join(directory, 'site');
    await writeSite(await tutorialSite({ docs: '*.html', playground: 'playground.html' }), site);
    await writeFile(join(site, 'playground.html'), await playgroundPage());
    const pyodide = express.static(findPyodide() ?? '');
    const app = express()
      // The language service and the live cluster would cost each test seconds. `editing.browser.system.test.ts` has them.
      .get(/type-worker/, (_, response) => void response.sendStatus(404))
      .use(({ path }, _, next) => {
        served.push(path);
        next();
      })
      .use(`/${base}pyodide`, (...args) => (hasPyodide ? pyodide(...args) : args[2]()))
      .use(`/${base}`, express.static(site));
    [browser, server] = await Promise.all([launchBrowser(), listen(app, 0)]);
  });
  afterAll(async () => {
    await browser.close();
    await server[Symbol.asyncDispose]();
  });
  beforeEach(async () => {
    [hasPyodide, served, problems] = [true, [], []];
    const localStorage = [{ name: 'raft-lab:tutorial:cluster-pane', value: '"closed"' }];
    const storageState = { cookies: [], origins: [{ origin: new URL(server.url).origin, localStorage }] };
    context = await browser.newContext({ viewport: laptop, storageState });
    context.setDefaultTimeout(limitMs / 4);
    context.on('weberror', (error) => problems.push(error.error().message));
    context.on('request', (request) => {
      if (
        !request
          .url()
          .replace(/^blob:/, '')
          .startsWith(server.url)
      )
        problems.push(request.url());
    });
  });
  afterEach(async () => {
    await context.close();
    expect([...problems, ...served.filter((path) => !path.startsWith(`/${base}`))]).toEqual([]);
  });

  const open = (section = '', path = ''): Promise<TutorialPage> =>
    TutorialPage.open(context, `${server.url}${base}${path}#${section}`);

  async function startFrom({ page }: TutorialPage, step: string): Promise<void> {
    await page.selectOption('#sections', step);
    await page.locator('#chapter-text h2', { hasText: step }).waitFor();
    await page.click('#start-here');
  }

  /** The node of the command line, with the same bug. */
  async function starterWith(language: Language, step: string, from: string, to: string) {
    const cwd = await folder();
    const solution = await writeSolution(language, cwd, step);
    const source = edited(solution.source, from, to);
    await writeFile(solution.file, source);
    return { cwd, source };
  }

  /** Only the search starts n2 for this long. */
  async function expectSameDigest(
    tab: TutorialPage,
    language: Language,
    from: string,
    to: string,
  ): Promise<void> {
    const { cwd, source } = await starterWith(language, '1.4', from, to);
    const { program } = await buildGuest(cwd);
    const plan = searchPlan(guestPlanLimits, 1, steps.find(({ id }) => id === '1.4')?.search?.shape);
    const { verdict, digest } = seedResult(
      await guestSimulator(program).run({ plan, mode: { stalls: true, shufflesInputs: true } }),
    );
    expect(await tab.check(source)).toMatchObject({ step: '1.4', verdict });
    expect(await tab.page.textContent('[data-label=seed]')).toBe(`1, digest ${digest}`);
    await tab.page.click('#open-viewer');
    await tab.page.frameLocator('#viewer iframe').locator('.story').waitFor();
    await tab.page.click('#close-viewer');
  }

  async function expectSolutionsPass(
    tab: TutorialPage,
    language: Language,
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

  /**
   * Tries the first step of each lab, and the last of all. `solutions.sim.test.ts` has the others. Each check is
   * cancelled after its first step, because the earlier steps and the searches take minutes in all.
   */
  async function expectStepsPass(tab: TutorialPage): Promise<void> {
    const { page } = tab;
    for (const { id } of steps.filter((step) => step.id.endsWith('.1'))) {
      await startFrom(tab, id);
      await page.waitForSelector(explained);
      expect(await page.getAttribute('#failure', 'data-step')).toBe(id);
      await tab.paste(await solutionOf('typescript', id));
      const line = `[data-stage="step ${id}"]`;
      await page.waitForSelector(`${line}[data-outcome=passed], ${explained}`);
      expect([id, await page.getAttribute(line, 'data-outcome')]).toEqual([id, 'passed']);
    }
    await startFrom(tab, '6.5');
    await page.waitForSelector('[data-stage="step 6.5"][data-outcome=skipped]');
    await tab.paste(await solutionOf('typescript', '6.5'));
    expect(await tab.result()).toMatchObject({ verdict: undefined });
  }

  test(
    "in TypeScript, a step's solution passes that step, and the one before it does not",
    async () => {
      const tab = await open();
      await expectStepsPass(tab);
      const left = await tab.page.locator('#left-over li').allTextContents();
      const crashPoints = steps
        .flatMap(({ cases }) => cases)
        .filter(({ crashPlan }) => crashPlan !== undefined);
      expect(crashPoints.filter(({ name }) => !left.join().includes(name))).toEqual([]);
      expect(left.filter((text) => text.includes('cluster'))).toHaveLength(
        steps.filter((step) => step.endsLab).length,
      );
    },
    limitMs,
  );

  test(
    'Python loads on demand, reports errors with their lines, and passes the steps',
    async () => {
      hasPyodide = false;
      const tab = await open();
      expect(await tab.choose('python')).toMatchObject({ verdict: 'error' });
      expect(await tab.page.textContent('[data-label=fix]')).toMatch(/install pyodide@\d/);
      hasPyodide = true;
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
      await Promise.all([tab.page.waitForEvent('download'), tab.page.click('.download-offer button')]);
    },
    limitMs,
  );

  test('a seed has the same verdict and digest as on the command line', async () => {
    const lie = "term: ME === 'n2' && now() > 7000 ? 0 : this.currentTerm, leader";
    await expectSameDigest(await open(), 'typescript', 'term: this.currentTerm, leader', lie);
  });

  test('a bug gets the verdict, step and line of the command line', async () => {
    const tab = await open();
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

  test('the two lines on the first screen pass the first part, and hints open one by one', async () => {
    const tab = await open();
    const { page } = tab;
    expect(await page.innerText('#result')).not.toMatch(/[✗{]/);
    expect(await page.locator('#result .fail, .marked-line, #passed').count()).toBe(0);
    await tab.paste(inTick(await tab.source(), await page.innerText('#welcome pre')));
    await page.waitForSelector('#passed');
    expect(await page.locator('.parts .passed').count()).toBe(1);
    await page.click('[data-part="1.1b"] a');
    for (const count of [1, 2]) {
      await page.click('#show-hint');
      expect(await page.locator('.step-hint p:visible').count()).toBe(count);
    }
  });

  test("typing keeps the progress, and a start from another step keeps the student's version", async () => {
    const tab = await open('1.3');
    const { page } = tab;
    const own = `${await solutionOf('typescript', '1.2')}// mine`;
    await tab.check(own);
    const count = await page.textContent('#count');
    expect(await tab.check(edited(own, 'this.leader = ME;', 'this.helper();'))).toMatchObject({
      step: '1.3',
    });
    expect([await page.textContent('#count'), await page.locator('.reading').count()]).toEqual([count, 0]);
    expect(await tab.check(edited(own, 'this.votedFor = ME;', ''))).toMatchObject({ step: '1.2' });
    expect([await page.textContent('#count'), await page.locator('.regressed').count()]).toEqual([count, 1]);

    await tab.paste(own);
    for (const step of ['2.1c', '3.1']) await startFrom(tab, step);
    expect(await tab.source()).toBe(await solutionOf('typescript', '2.6'));
    await page.click('#back-to-own');
    expect([await tab.source(), await page.textContent('#count')]).toEqual([own, count]);
  });

  test('a failure shows before the earlier steps have run, and a recommendation can be waived', async () => {
    const tab = await open();
    const { page } = tab;
    await page.evaluate(`new MutationObserver(() => {
      if (document.querySelector('#waive')) window.stagesAtFailure ??= document.querySelectorAll('[data-stage]').length;
    }).observe(document.body, { childList: true, subtree: true })`);
    await startFrom(tab, '4.2');
    await page.click('#waive');
    expect(await page.evaluate('stagesAtFailure')).toBe(1);
    expect(await page.textContent('[data-stage="step 4.2"][data-outcome=passed]')).toContain(
      'leader-without-majority-steps-down',
    );
    await page.click('#waived button');
    await page.waitForSelector(explained);
    expect(await page.getAttribute('#failure', 'data-step')).toBe('4.2');
  });

  test('a site without solutions has none in any file, and offers none', async () => {
    const site = await tutorialSite(undefined, { hasSolutions: false });
    const solved = /this\.countVote\(ME\)|self\.count_vote\(ME\)/;
    expect(solved.test(await readFile(join(directory, 'site/index.html'), 'utf8'))).toBe(true);
    expect([...site].filter(([, text]) => solved.test(text)).map(([path]) => path)).toEqual([]);
    await writeSite(site, join(directory, 'site/unsolved'));
    const { page } = await open('1.2', 'unsolved/');
    expect(await page.locator('#start-here, #solution').count()).toBe(0);
    expect(await page.locator('.step-hint').count()).toBe(2);
  });

  test('a failure marks its line, and opens the viewer by keyboard', async () => {
    const tab = await open('1.2');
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
    const tab = await open();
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

  test('code and progress survive a reload, a reset, a loaded file and another tab', async () => {
    const [one, other] = [await open(), await open()];
    const solution = await solutionOf('typescript', '1.1');
    const restore = async ({ page }: TutorialPage): Promise<void> => {
      await page.click('#open-versions');
      await page.locator('.restore').first().click();
    };
    await one.check(solution);
    await other.page.locator('[data-notice=followed]').waitFor();
    expect(await other.source()).toBe(solution);
    await one.page.reload();
    await one.result();
    expect(await one.page.locator('[data-stage]').first().getAttribute('data-stage')).toBe('step 1.2');

    await other.paste('// other');
    await one.page.locator('[data-notice=followed]').waitFor();
    await restore(one);
    expect(await one.source()).toBe(solution);
    await other.page.close();

    // A tab gets no event for its own write, so this is a change that it has missed.
    await one.page.evaluate(`localStorage.setItem('raft-lab:tutorial:typescript:source', '"// missed"')`);
    await one.paste('// mine');
    await one.page.locator('[data-notice=conflict]').waitFor();
    await restore(one);
    expect(await one.source()).toBe('// missed');

    const load = (name: string, bytes: Buffer): Promise<void> =>
      one.page.setInputFiles('#file', { name, mimeType: 'text/plain', buffer: bytes });
    await load('raft.ts', Buffer.of(0xff));
    await one.page.locator('[data-notice=unreadable]').waitFor();
    await load('raft.ts', Buffer.from('// loaded'));
    await one.page.locator('[data-notice=load]').waitFor();
    await one.page.click('#reset');
    await one.page.reload();
    expect(await one.page.locator('#versions pre').allTextContents()).toEqual(
      expect.arrayContaining(['// loaded', '// missed', '// mine', '// other', solution]),
    );
  });

  test('a refusal to store is shown, and the page still works', async () => {
    const tab = await open();
    await tab.page.evaluate(`for (let size = 2 ** 23, at = 0; size >= 1; at += 1)
      try { localStorage.setItem(at, 'x'.repeat(size)); } catch { size /= 2; }`);
    await tab.paste('// too long');
    await tab.page.locator('#refused').waitFor();
    await tab.page.evaluate('localStorage.clear()');
    await tab.paste('// fits');
    await tab.page.locator('#refused').waitFor({ state: 'detached' });
    await tab.page.close();

    await context.addInitScript(
      "Object.defineProperty(window, 'localStorage', { get() { throw new Error(); } })",
    );
    const denied = await open();
    await denied.page.locator('#refused').waitFor();
    expect(await denied.check(await solutionOf('typescript', '1.1'))).toMatchObject({ step: '1.2' });
  });

  test('the download is a starter in which verify continues, and can be loaded again', async () => {
    const tab = await open();
    const source = await solutionOf('typescript', '1.2');
    await tab.check(source);
    const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.page.click('#download')]);
    const cwd = await folder();
    await download.saveAs(join(cwd, 'work.zip'));
    execFileSync('unzip', ['-q', 'work.zip'], { cwd });
    await writeStarter('typescript', join(cwd, 'expected'), {});
    await writeFile(join(cwd, 'expected/raft.ts'), source);
    execFileSync('diff', ['--recursive', '--exclude=store', 'expected', 'my-raft'], { cwd });
    const { stdout, stderr } = await raftLab(['verify'], join(cwd, 'my-raft'));
    expect(stdout + stderr).toMatch(/earlier: 1\.1 to 1\.2\n[^]*#step-13-/);

    await tab.page.click('#reset');
    await tab.page.setInputFiles('#file', join(cwd, 'work.zip'));
    await tab.page.locator('.progress .passed').first().waitFor();
    expect(await tab.source()).toBe(source);
  });

  test(
    'the downloads of a class are graded in virtual time, as the page has judged them',
    async () => {
      const cwd = await folder();
      for (const [student, language, solved, next] of [
        ['ada', 'python', '1.3', '1.4'],
        ['ben', 'typescript', '1.1', '1.2'],
      ] as const) {
        const tab = await open();
        await tab.choose(language);
        expect(await tab.check(await solutionOf(language, solved))).toMatchObject({ step: next });
        const [download] = await Promise.all([
          tab.page.waitForEvent('download'),
          tab.page.click('#download'),
        ]);
        await download.saveAs(join(cwd, 'class', `${student}.zip`));
        await tab.page.close();
      }
      expect(await raftLab(['grade', 'class', '--step', '1.1,1.2', '--out', 'grades'], cwd)).toMatchObject({
        exitCode: 0,
      });
      const read = (name: string): Promise<string> => readFile(join(cwd, 'grades', name), 'utf8');
      const [head = [], ...rows] = (await read('grades.csv'))
        .trim()
        .split(/\r?\n/)
        .map((row) => row.split(','));
      expect(rows.map((row) => [row[0], row[head.indexOf('score')]])).toEqual([
        ['ada.zip', '10'],
        ['ben.zip', '5'],
      ]);
      expect((await read('journal.jsonl')).match(/"isSimulated":true/g)).toHaveLength(2);
    },
    limitMs,
  );

  test("the playground runs the editor's code", async () => {
    const tab = await open();
    await tab.check(
      inTick(await tab.source(), "if (!this.leader) console.log(this.leader = 'from-the-editor');"),
    );
    await tab.page.click('#playground');
    await tab.page.frameLocator('dialog iframe').getByText('from-the-editor').first().waitFor();
  });

  test('TypeScript loads at most 2 MB compressed, and no code can reach another origin', async () => {
    const tab = await open();
    const files = [...new Set(served)].map((path) => path.slice(base.length + 1) || 'index.html');
    const sizes = files.map(async (file) => gzipSync(await readFile(join(directory, 'site', file))).length);
    expect(files.filter((file) => file.includes('check-worker'))).toHaveLength(1);
    expect((await Promise.all(sizes)).reduce((sum, size) => sum + size)).toBeLessThan(2e6);
    expect(await readdir(join(directory, 'site'))).toContain('licences.txt');

    let requests = 0;
    await using foreign = await listen((_, response) => response.end(String((requests += 1))), 0);
    const request = `const r = new XMLHttpRequest(); r.open('GET', '${foreign.url}', false); r.send();`;
    expect(await tab.check(inTick(await tab.source(), request))).toMatchObject({ verdict: 'fail' });
    expect(await tab.page.textContent('#printed')).toContain('NetworkError');
    expect(requests).toBe(0);
    problems = problems.filter((problem) => problem !== foreign.url);
  });

  test('has every step in both languages, and no accessibility violations', async () => {
    const tab = await open('1.1b');
    const { page } = tab;
    await tab.check(await solutionOf('typescript', '1.1a'));
    await page.click('#solution summary');
    expect(await barriersOn(page)).toEqual([]);
    await page.selectOption('#sections', '1.2');
    await tab.check(await solutionOf('typescript', '1.1'));
    for (const word of ['Step', '步骤']) {
      const titles = await page.locator('#sections option').allTextContents();
      expect(titles.filter((title) => title.includes(`${word} `))).toHaveLength(steps.length);
      await tab.result();
      expect(await barriersOn(page)).toEqual([]);
      await page.click('#locale');
      await page.click('#theme');
    }
  });
});
