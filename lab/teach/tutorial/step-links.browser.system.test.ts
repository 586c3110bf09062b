/** Pages through the report of a checkpoint that has a failed and an inconclusive test case, on a laptop's screen. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import { inconclusiveCase, withRecord, type CaseResult } from '../../conformance/fixture/case-result.ts';
import { barriersOn, describeInBrowser, launchBrowser } from '../../results/report/testdata/browser.ts';
import { runCasesInVirtualTime } from '../../sim/conformance.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { stepLinks } from './step-links.ts';
import { casesPage } from '../../conformance/testdata/concluded.ts';

const excerpt = [41, 42, 43].map((line) => ({ line, text: `statement ${line}` }));
const location = { file: 'raft.py', line: 42, action: 'n1 granted its vote', excerpt };

describeInBrowser('the report of a test case', () => {
  test('shows messages, states and the source line, moves one view at a time, and links to the step', async () => {
    const cases = [...selectCases('one-vote'), ...selectCases('late-append-deletes-nothing')];
    const ran = await runCasesInVirtualTime({ seed: 1, mutant: mutantNamed('votes-twice'), cases });
    const results = ran.map((result): CaseResult =>
      result.outcome === 'failed'
        ? { ...result, location }
        : withRecord(inconclusiveCase(result.testCase, 'n1 leads', 'no'), result),
    );
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-viewer-'));
    const report = join(folder.path, 'rules.html');
    await writeFile(report, casesPage(results, { lessonOf: await stepLinks(folder.path, results) }));
    await using browser = await launchBrowser();
    const page = await browser.newPage({ viewport: { width: 1_366, height: 768 } });
    await page.goto(pathToFileURL(report).href);
    const shown = (name: string, substep: string) => page.locator(`#${name} ${substep}`);
    const vote = () => shown('one-vote', 'tr:has([title=vote]) .value > span').innerText();

    expect(await shown('one-vote', '.labels li').last().innerText()).toMatch(/n1 → n3 .*vote granted/);
    expect(await vote()).toBe('"n3"');
    expect(await page.locator('#one-vote .code .current').innerText()).toContain('statement 42');
    const link = page.locator('#one-vote .read a');
    expect((await link.boundingBox())?.y).toBeLessThan(768);

    await page.keyboard.press('ArrowLeft');
    expect(await vote()).toBe('"n2"');
    expect(await shown('late-append-deletes-nothing', '.sentence').innerText()).toContain('n1 leads');

    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await barriersOn(page)).toEqual([]);
    }
    await page.setViewportSize({ width: 390, height: 844 });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);

    await link.click();
    expect(await page.locator('h1').innerText()).toMatch(/^Step 1\.2/);
    expect(await page.locator('pre').innerText()).toContain('votedFor');
  });
});
