/**
 * `make bench-student-bugs`: saves each bug under `verify --watch`, and prints the time until the failure is on the
 * screen, and the step that it links to. Arguments select bugs by their steps.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { readProgress } from '../../lab/stages/progress.ts';
import { readSteps } from '../../lab/tutorial/steps.ts';
import { edited, writePythonSolution } from '../../lab/tutorial/testing/solution.ts';
import { labRoot } from '../../lab/support/lab-root.ts';
import { print } from '../commits.ts';
import { median } from '../session.ts';
import { studentBugs, type StudentBug } from './bugs.ts';

const timeoutMs = 180_000;
const steps = await readSteps();

interface Shown {
  readonly seconds: number;
  readonly headline: string;
  readonly linked: string | undefined;
}

async function measure({ madeIn, from, to }: StudentBug): Promise<Shown> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-bench-'));
  const { file, source } = await writePythonSolution(folder.path, madeIn);
  const faulty = edited(source, from, to);
  await passStepsBefore(madeIn, folder.path);
  // The student is in the middle of an edit, so the first run ends at a syntax error.
  await writeFile(file, `${source}(`);
  const lab = spawn(join(labRoot, 'raft-lab'), ['verify', '--watch'], {
    cwd: folder.path,
    timeout: timeoutMs,
  });
  const closed = once(lab, 'close');
  let savedMs: number | undefined;
  const shown = { seconds: Infinity, headline: 'no failure', linked: undefined as string | undefined };
  createInterface(lab.stdout).on('line', (line) => {
    if (savedMs === undefined) return;
    if (/^[A-Z]{4,} /.test(line))
      [shown.seconds, shown.headline] = [(performance.now() - savedMs) / 1_000, line];
    shown.linked = steps.find(({ link }) => line.endsWith(link))?.id ?? shown.linked;
  });
  for await (const line of createInterface(lab.stderr)) {
    if (!line.startsWith('Watching')) continue;
    if (savedMs === undefined) await writeFile(file, faulty);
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

const only = process.argv.slice(2);
const times: number[] = [];
let correctLinks = 0;
for (const bug of studentBugs.filter(({ madeIn }) => only.length === 0 || only.includes(madeIn))) {
  const { seconds, headline, linked } = await measure(bug);
  times.push(seconds);
  if (linked === bug.madeIn) correctLinks += 1;
  print(
    `${bug.madeIn} ${bug.name}: ${seconds.toFixed(1)} s, links to ${linked ?? 'no step'}\n    ${headline}`,
  );
}
print(
  `Median ${median(times).toFixed(1)} s; ${correctLinks} of ${times.length} links are correct; load average ${loadavg()[1]?.toFixed(1)}.`,
);
