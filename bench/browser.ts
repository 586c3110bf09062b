/**
 * `make bench-browser`: times lab 1 in the tutorial's page, from an edit to its whole result. That includes the pause
 * after which typing starts a check. Each step has two edits: one that leaves it failing, and one that solves it.
 */
import { loadavg } from 'node:os';
import { laptop, solutionOf, TutorialPage } from '../lab/web/tutorial/testing/tutorial-page.ts';
import { loadTutorialSite } from '../lab/cli/handout/tutorial-site.ts';
import { launchBrowser } from '../lab/results/report/testdata/chromium.ts';
import { servePlayground, tutorialPath } from '../lab/results/serve/playground-server.ts';
import { findPyodide } from '../lab/web/runtime/pyodide-files.ts';
import { readSteps } from '../lab/tutorial/steps.ts';
import { print } from './commits.ts';
import { median } from './session.ts';

const limitsMs = { typescript: 1_000, python: 5_000 };
const rounds = Number(process.argv[2] ?? 3);
if (!Number.isInteger(rounds) || rounds < 1) throw new Error('ROUNDS must be a positive integer.');

const steps = (await readSteps()).map(({ id }) => id);
const lab = steps.filter((id) => id.startsWith('1.'));

/** Records the time between each paste and the end of its check, in the page. */
const stopwatch = `{
  window.times = [];
  let pastedAt;
  addEventListener('paste', () => (pastedAt = performance.now()), true);
  const result = document.querySelector('#result');
  new MutationObserver(() => result.dataset.status === 'done' && times.push(performance.now() - pastedAt))
    .observe(result, { attributeFilter: ['data-status'] });
}`;

await using server = await servePlayground('', { files: loadTutorialSite, pyodideFolder: findPyodide }, 0);
await using browser = await launchBrowser();
for (const language of ['typescript', 'python'] as const) {
  const solutions = await Promise.all(lab.map((id) => solutionOf(language, id)));
  const times: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    await using context = await browser.newContext({ viewport: laptop });
    context.setDefaultTimeout(300_000);
    const tab = await TutorialPage.open(context, server.url + tutorialPath);
    await tab.choose(language);
    await tab.page.evaluate(stopwatch);
    let before = await tab.source();
    for (const [at, solution] of solutions.entries()) {
      for (const [source, next] of [
        [`${before}\n`, steps[at]],
        [solution, steps[at + 1]],
      ] as const) {
        await tab.paste(source);
        const { step } = await tab.result();
        if (step !== next) throw new Error(`Expected to stop at step ${next}, but stopped at ${step}.`);
      }
      before = solution;
    }
    times.push(...(await tab.page.evaluate<number[]>('times')));
  }
  const of = (parity: number): number => Math.round(median(times.filter((_, at) => at % 2 === parity)));
  print(
    `${language}: median ${Math.round(median(times))} ms of ${times.length} edits (limit ${limitsMs[language]}); ` +
      `failing ${of(0)} ms, solving ${of(1)} ms, longest ${Math.round(Math.max(...times))} ms`,
  );
  if (!(median(times) <= limitsMs[language])) process.exitCode = 1;
}
print(`load average: ${loadavg()[0]?.toFixed(1)}`);
