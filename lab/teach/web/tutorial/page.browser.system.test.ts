/** Tests how the tutorial's page keeps a student's work, what it loads, and its accessibility. */
import { execFileSync } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { writeStarter } from '../../../cli/handout/starter.ts';
import { tutorialSite, writeSite } from '../../../cli/handout/tutorial-site.ts';
import { directory, folder, raftLab } from '../../../cli/testdata/command-line.ts';
import { barriersOn, describeInBrowser } from '../../../results/report/testdata/browser.ts';
import { listen } from '../../../results/serve/listen.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { edited } from '../../tutorial/testing/solution.ts';
import { inTick, solutionOf, TutorialPage } from './testing/tutorial-page.ts';
import { base, serveSite } from './testdata/served-site.ts';

const steps = await readSteps();

describeInBrowser("the tutorial's page", () => {
  const site = serveSite();

  test("typing keeps the progress, and a start from another step keeps the student's version", async () => {
    const tab = await site.open('1.3');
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
    for (const step of ['2.1c', '3.1']) await tab.startFrom(step);
    expect(await tab.source()).toBe(await solutionOf('typescript', '2.6'));
    await page.click('#back-to-own');
    expect([await tab.source(), await page.textContent('#count')]).toEqual([own, count]);
  });

  test('code and progress survive a reload, a reset, a loaded file and another tab', async () => {
    const [one, other] = [await site.open(), await site.open()];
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
    const tab = await site.open();
    await tab.page.evaluate(`for (let size = 2 ** 23, at = 0; size >= 1; at += 1)
      try { localStorage.setItem(at, 'x'.repeat(size)); } catch { size /= 2; }`);
    await tab.paste('// too long');
    await tab.page.locator('#refused').waitFor();
    await tab.page.evaluate('localStorage.clear()');
    await tab.paste('// fits');
    await tab.page.locator('#refused').waitFor({ state: 'detached' });
    await tab.page.close();

    await site
      .context()
      .addInitScript("Object.defineProperty(window, 'localStorage', { get() { throw new Error(); } })");
    const denied = await site.open();
    await denied.page.locator('#refused').waitFor();
    expect(await denied.check(await solutionOf('typescript', '1.1'))).toMatchObject({ step: '1.2' });
  });

  test('the download is a starter in which verify continues, and can be loaded again', async () => {
    const tab = await site.open();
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

  test('a site without solutions has none in any file, and offers none', async () => {
    const unsolved = await tutorialSite(undefined, { hasSolutions: false });
    const solved = /this\.countVote\(ME\)|self\.count_vote\(ME\)/;
    expect(solved.test(await readFile(join(directory, 'site/index.html'), 'utf8'))).toBe(true);
    expect([...unsolved].filter(([, text]) => solved.test(text)).map(([path]) => path)).toEqual([]);
    await writeSite(unsolved, join(directory, 'site/unsolved'));
    const { page } = await site.open('1.2', 'unsolved/');
    expect(await page.locator('#start-here, #solution').count()).toBe(0);
    expect(await page.locator('.step-hint').count()).toBe(2);
  });

  test("the playground runs the editor's code", async () => {
    const tab = await site.open();
    await tab.check(
      inTick(await tab.source(), "if (!this.leader) console.log(this.leader = 'from-the-editor');"),
    );
    await tab.page.click('#playground');
    await tab.page.frameLocator('dialog iframe').getByText('from-the-editor').first().waitFor();
  });

  test('TypeScript loads at most 2 MB compressed, and no code can reach another origin', async () => {
    const tab = await site.open();
    const files = [...new Set(site.served)].map((path) => path.slice(base.length + 1) || 'index.html');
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
    site.problems = site.problems.filter((problem) => problem !== foreign.url);
  });

  test('has every step in both languages, and no accessibility violations', async () => {
    const tab = await site.open('1.1b');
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
