/**
 * `make bench-browser`: times the tutorial's page from an edit to its explained failure, with the earlier steps passed.
 * That includes the pause after which typing starts a check. The edits are the typical bugs of students, and for each
 * step the code that still lacks it.
 */
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { laptop, solutionOf, TutorialPage } from '../../lab/teach/web/tutorial/testing/tutorial-page.ts';
import { loadTutorialSite } from '../../lab/cli/handout/tutorial-site.ts';
import { launchBrowser } from '../../lab/results/report/testdata/chromium.ts';
import { servePlayground, tutorialPath } from '../../lab/results/serve/playground-server.ts';
import { isLanguage, type ProgrammingLanguage } from '../../lab/teach/web/runtime/languages.ts';
import { findPyodide } from '../../lab/teach/web/runtime/pyodide-files.ts';
import { readSteps } from '../../lab/teach/tutorial/steps.ts';
import { edited } from '../../lab/teach/tutorial/testing/solution.ts';
import { print } from '../support/commits.ts';
import { median } from '../support/session.ts';
import { studentBugs } from './student-bugs.ts';

interface Edit {
  readonly step: string;
  readonly name: string;
  readonly source: string;
}

const limitsMs = { typescript: 1_500, python: 3_000 };
/** The next edit follows a failure after this time, when the earlier steps and the live cluster are running. */
const readingMs = 700;
const waitMsMax = 120_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    languages: { type: 'string', default: 'typescript,python' },
    labs: { type: 'string', default: '1,2,3,4,5,6' },
  },
});
const steps = (await readSteps()).filter(({ optional }) => !optional);
const rounds = Number(positionals[0] ?? 1);
const languages = values.languages.split(',');
const labs = values.labs.split(',').map(Number);
if (!Number.isInteger(rounds) || rounds < 1) throw new Error('ROUNDS must be a positive integer.');
if (!languages.every(isLanguage)) throw new Error('--languages takes typescript and python.');
if (!labs.every((lab) => steps.some((step) => step.lab === lab)))
  throw new Error('--labs takes numbers from 1 to 6.');

/** Measures in the page, from the next paste to the first frame with a failure of the new text. */
const stopwatch = `void (window.timed = new Promise((resolve, reject) => addEventListener('paste', () => {
  const pastedAt = performance.now();
  requestAnimationFrame(function look() {
    const ms = performance.now() - pastedAt;
    const failure = document.querySelector('#failure:not(.stale *)');
    if (failure) resolve({ ms, ...failure.dataset, hasViewer: document.querySelector('#open-viewer') !== null });
    else if (ms > ${waitMsMax}) reject(new Error('The page shows no failure.'));
    else requestAnimationFrame(look);
  });
}, { capture: true, once: true })))`;

async function editsIn(language: ProgrammingLanguage, lab: number): Promise<Edit[]> {
  const edits: Edit[] = [];
  for (const [at, { id: step }] of steps.entries()) {
    if (steps[at]?.lab !== lab) continue;
    const previous = steps[at - 1];
    if (previous !== undefined)
      edits.push({ step, name: 'lacks the step', source: await solutionOf(language, previous.id) });
    for (const {
      name,
      madeIn,
      edits: { [language]: change },
    } of studentBugs)
      if (madeIn === step && change !== undefined)
        edits.push({ step, name, source: edited(await solutionOf(language, step), ...change) });
  }
  return edits;
}

async function measure(
  tab: TutorialPage,
  language: ProgrammingLanguage,
  { step, name, source }: Edit,
): Promise<number> {
  const { page } = tab;
  const earlier = steps.slice(
    0,
    steps.findIndex(({ id }) => id === step),
  );
  const outcomes = JSON.stringify(Object.fromEntries(earlier.map(({ id }) => [id, 'passed'])));
  await page.waitForTimeout(readingMs);
  // Before the paste, the running check could still change the progress.
  await page.evaluate(`location.hash = '${step}';
    addEventListener('paste', () => {
      localStorage.setItem('raft-lab:tutorial:${language}:outcomes', '${outcomes}');
      dispatchEvent(new Event('storage'));
    }, { once: true });
    ${stopwatch}`);
  await tab.paste(source);
  const shown = await page.evaluate<{ ms: number; step: string; check: string; hasViewer: boolean }>('timed');
  if (shown.step !== step)
    throw new Error(`"${name}" should stop at step ${step}, but stopped at "${shown.step}".`);
  print(
    `  ${step} ${name}: ${Math.round(shown.ms)} ms, ${shown.check}${shown.hasViewer ? '' : ' (no viewer)'}`,
  );
  return shown.ms;
}

await using server = await servePlayground('', { files: loadTutorialSite, pyodideFolder: findPyodide }, 0);
await using browser = await launchBrowser();
for (const language of languages) {
  await using context = await browser.newContext({ viewport: laptop });
  context.setDefaultTimeout(waitMsMax);
  const tab = await TutorialPage.open(context, server.url + tutorialPath);
  await tab.choose(language);
  await tab.page.waitForSelector('#live .node');
  for (const lab of labs) {
    const edits = await editsIn(language, lab);
    const times: number[] = [];
    for (let round = 0; round < rounds; round += 1)
      for (const edit of edits) times.push(await measure(tab, language, edit));
    print(
      `${language}, lab ${lab}: median ${Math.round(median(times))} ms of ${times.length} edits ` +
        `(limit ${limitsMs[language]}), longest ${Math.round(Math.max(...times))} ms`,
    );
    if (!(median(times) <= limitsMs[language])) process.exitCode = 1;
  }
}
print(`load average: ${loadavg()[0]?.toFixed(1)}`);
