/** Measures how long `verify --step` takes on mutants of that step. See README.md in this folder. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readSteps } from '../../lab/teach/tutorial/steps.ts';
import { writeSolution } from '../../lab/teach/tutorial/testing/solution.ts';
import { print } from '../support/commits.ts';
import { applyEdit } from '../mutation/edit.ts';
import { home, temporaryDirectory } from '../support/session.ts';
import { mutatedLabs } from './mutants.ts';

const allowedSeconds = 30;
const stoppedAfterMs = 120_000;

const { values } = parseArgs({
  options: {
    half: { type: 'string', default: 'development' },
    ids: { type: 'string' },
    node: { type: 'string' },
    every: { type: 'string', default: '1' },
  },
});

const chosen = (await mutatedLabs(await readSteps(), values.node))
  .flatMap(({ source, mutants }) => mutants.map((mutant) => ({ source, mutant })))
  .filter(({ mutant }) => mutant.half === values.half && (values.ids?.split(',').includes(mutant.id) ?? true))
  .filter((_, at) => at % Number(values.every) === 0);
if (chosen.length === 0) throw new Error('--half, --ids, --node and --every select no mutant');

const folder = temporaryDirectory('raft-lab-time-to-fail');
const starter = join(folder, 'starter');
const { file } = await writeSolution('typescript', starter);
const times: number[] = [];
for (const { source, mutant } of chosen) {
  const { id, step } = mutant;
  writeFileSync(file, applyEdit(source, mutant));
  const beganMs = performance.now();
  const { status } = spawnSync(
    join(home, 'raft-lab'),
    ['verify', starter, '--step', step.id, '--out', join(folder, id)],
    { stdio: 'ignore', timeout: stoppedAfterMs },
  );
  const seconds = Math.round((performance.now() - beganMs) / 100) / 10;
  print(`${id}\t${step.id}\texit ${status}\t${seconds} s`);
  if (status !== 0) times.push(seconds);
}

times.sort((a, b) => a - b);
const tooSlow = times.filter((seconds) => seconds > allowedSeconds).length;
const [medianSeconds, longestSeconds] = [times[Math.floor(times.length / 2)], times.at(-1)];
print(
  JSON.stringify({ mutants: chosen.length, stopped: times.length, medianSeconds, longestSeconds, tooSlow }),
);
process.exitCode = tooSlow > 0 ? 1 : 0;
