/** Repeats the page's checks for each lab, and grades its downloads in each language. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../../cli/testdata/command-line.ts';
import { describeInBrowser } from '../../../results/report/testdata/browser.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { explained, solutionOf } from './testing/tutorial-page.ts';
import { serveSite } from './testdata/served-site.ts';
import { sampled } from '../../../support/testing/sampled.ts';

const steps = await readSteps();

describeInBrowser("the tutorial's page", () => {
  const site = serveSite();

  test("a step's solution passes that step, and the one before it does not", async () => {
    const tab = await site.open();
    const { page } = tab;
    // Each check is cancelled after its first step, because the earlier steps and the searches take minutes in all.
    const firstSteps = steps.filter((step) => step.id.endsWith('.1'));
    for (const { id } of sampled(firstSteps, (step) => step.id === '2.1')) {
      await tab.startFrom(id);
      await page.waitForSelector(explained);
      expect(await page.getAttribute('#failure', 'data-step')).toBe(id);
      await tab.paste(await solutionOf('typescript', id));
      const line = `[data-stage="step ${id}"]`;
      await page.waitForSelector(`${line}[data-outcome=passed], ${explained}`);
      expect([id, await page.getAttribute(line, 'data-outcome')]).toEqual([id, 'passed']);
    }
  });

  test('the downloads of a class are graded in virtual time, as the page has judged them', async () => {
    const cwd = await folder();
    for (const [student, language, solved, next] of [
      ['ada', 'python', '1.3', '1.4'],
      ['ben', 'typescript', '1.1', '1.2'],
    ] as const) {
      const tab = await site.open();
      await tab.choose(language);
      expect(await tab.check(await solutionOf(language, solved))).toMatchObject({ step: next });
      const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.page.click('#download')]);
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
  });
});
