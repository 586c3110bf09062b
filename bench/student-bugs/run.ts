/**
 * `make bench-student-bugs`: saves each bug under `verify --watch`, and prints the time until the failure is on the
 * screen, and the step that it links to. Arguments select bugs by their steps. `--base` names the checkout of another
 * version, which takes turns with this one, on its own starters.
 */
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { readProgress } from '../../lab/stages/progress.ts';
import { readSteps } from '../../lab/teach/tutorial/steps.ts';
import { edited, writeSolution } from '../../lab/teach/tutorial/testing/solution.ts';
import { labRoot } from '../../lab/support/lab-root.ts';
import { print } from '../support/commits.ts';
import { median } from '../support/session.ts';
import { studentBugs, type StudentBug } from './bugs.ts';

const { values, positionals: only } = parseArgs({
  allowPositionals: true,
  options: { languages: { type: 'string', default: 'python' }, base: { type: 'string' } },
});
const timeoutMs = 180_000;
/** The time between two saves. */
const editMs = 3_000;
const steps = await readSteps();

interface Shown {
  readonly seconds: number;
  readonly headline: string;
  readonly linked: string | undefined;
}

async function measure(root: string, language: string, { madeIn, edits }: StudentBug): Promise<Shown> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-bench-'));
  const { file, source } = await writeSolution(language, folder.path, madeIn, root);
  const [from, to] = edits[language] ?? ['', ''];
  const faulty = edited(source, from, to);
  await passStepsBefore(madeIn, folder.path);
  const { build } = JSON.parse(await readFile(join(folder.path, 'raft-lab.json'), 'utf8')) as {
    build?: string;
  };
  if (build !== undefined) execSync(build, { cwd: folder.path, stdio: 'ignore' });
  // The student is in the middle of an edit, so the first run ends at a syntax error.
  await writeFile(file, `${source}(`);
  const lab = spawn(join(root, 'raft-lab'), ['verify', '--watch'], {
    cwd: folder.path,
    timeout: timeoutMs,
  });
  const closed = once(lab, 'close');
  let savedMs: number | undefined;
  const shown = { seconds: Infinity, headline: 'no failure', linked: undefined as string | undefined };
  createInterface(lab.stdout).on('line', (line) => {
    if (savedMs === undefined) return;
    if (/^(?:[A-Z]{4,}|Found so far:) /.test(line) && shown.seconds === Infinity)
      [shown.seconds, shown.headline] = [(performance.now() - savedMs) / 1_000, line];
    shown.linked = steps.find(({ link }) => line.endsWith(link))?.id ?? shown.linked;
  });
  for await (const line of createInterface(lab.stderr)) {
    if (!line.startsWith('Watching')) continue;
    if (savedMs === undefined) await sleep(editMs).then(() => writeFile(file, faulty));
    else lab.kill();
    savedMs ??= performance.now();
  }
  await closed;
  return shown;
}

async function passStepsBefore(current: string, folder: string): Promise<void> {
  const store = join(folder, 'store');
  await mkdir(store);
  const progress = await readProgress(store, folder);
  const ids = steps.map(({ id }) => id);
  for (const id of ids.slice(0, ids.indexOf(current))) progress.outcomes.set(id, 'passed');
  await progress.save();
}

const roots = values.base === undefined ? [labRoot] : [values.base, labRoot];
for (const language of values.languages.split(',')) {
  const bugs = studentBugs.filter(
    ({ madeIn, edits }) => language in edits && (only.length === 0 || only.includes(madeIn)),
  );
  const times = roots.map((): number[] => []);
  let correctLinks = 0;
  for (const bug of bugs)
    for (const [at, root] of roots.entries()) {
      const { seconds, headline, linked } = await measure(root, language, bug);
      times[at]?.push(seconds);
      if (root !== labRoot) continue;
      if (linked === bug.madeIn) correctLinks += 1;
      const shown = times.map((each) => `${each.at(-1)?.toFixed(1)} s`).join(' → ');
      print(`${bug.madeIn} ${bug.name}: ${shown}, links to ${linked ?? 'no step'}\n    ${headline}`);
    }
  const medians = times.map((each) => `${median(each).toFixed(1)} s`).join(' → ');
  const links = `${correctLinks} of ${bugs.length} links are correct`;
  print(`${language}: median ${medians}; ${links}; load average ${loadavg()[1]?.toFixed(1)}.`);
}
