/**
 * Measures shrinking on stores. It gives mutants behind the YAML adapter a default run, until six have failed. It then
 * runs each shrunk scenario with the printed command, and once on the correct node.
 *
 *     node --conditions=raft-lab:source bench/yaml-power/shrink.ts [OPTIONS]
 *
 *     --out DIR      where the results and the runs are stored. An interrupted benchmark resumes from there
 *     --only NAMES   other mutants, separated by commas
 *     --seed N       the seed of the default runs
 *     --commands N   stops after this many commands of the lab
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { referenceCommand, referenceNodeDirectory } from '../../lab/hosts/reference-node.ts';
import { failedScenarioFile, lengthOf } from '../../lab/results/report/failed-scenario.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { home, writeResults } from '../support/session.ts';

/**
 * The first by the SHA-256 of their names, among those that bench/results/power.md (seed 93101) lists as caught in the
 * first run, and neither by messages nor by an assertion. The shrinker was developed on others.
 */
const mutants = [
  'omits-empty-values',
  'outlives-its-lease',
  'swaps-voters-at-once',
  'half-does-not-campaign',
  'ignores-refused-writes',
  'confuses-keys',
  'answers-repetitions-anew',
  'acknowledges-all-it-has',
  'waits-for-removed',
  'reads-at-followers',
  'saves-as-follower-only',
  'applies-last-only',
];
const failuresWanted = 6;
const shortOnesMin = 5;
const linesMax = 12;
const replays = 3;

const { values: options } = parseArgs({
  options: {
    out: { type: 'string', default: 'store/yaml-shrink' },
    only: { type: 'string', default: mutants.join() },
    seed: { type: 'string', default: '10201' },
    commands: { type: 'string', default: 'Infinity' },
  },
});
const programs = await referenceNodeDirectory();
let commandsLeft = Number(options.commands);

function nodeFlags(mutant?: string): string[] {
  const command = referenceCommand(process.execPath, programs, mutant).map((word) => `"${word}"`);
  return ['--cmd', command.join(' '), '--adapter', join(import.meta.dirname, 'reference.yaml')];
}

type Outcome = Results & { readonly seconds: number };

/** Runs a command of the lab, unless its folder has an outcome already. */
function once(folder: string, argv: readonly string[]): Outcome {
  const out = resolve(options.out, folder);
  const file = join(out, 'outcome.json');
  if (!existsSync(file)) {
    if ((commandsLeft -= 1) < 0) process.exit(3);
    const beganMs = performance.now();
    const { status, stdout, stderr } = spawnSync(join(home, 'raft-lab'), [...argv, '--out', out], {
      encoding: 'utf8',
    });
    if (status === null || status > 3) throw new Error(`${folder} has no verdict:\n${stderr}${stdout}`);
    const results = JSON.parse(readFileSync(join(out, 'latest/results.json'), 'utf8')) as Results;
    writeFileSync(join(out, 'output.txt'), stderr + stdout);
    writeResults(file, { ...results, seconds: (performance.now() - beganMs) / 1_000 });
  }
  return JSON.parse(readFileSync(file, 'utf8')) as Outcome;
}

const failedIn = ({ properties }: Outcome): string[] =>
  properties.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);

let [failures, shortOnes] = [0, 0];
for (const mutant of options.only.split(',')) {
  if (failures === failuresWanted) break;
  const run = once(`${mutant}/run`, ['test', ...nodeFlags(mutant), '--seed', options.seed]);
  const { verdict, shrunkScenario: shrunk, durationsMs, seconds } = run;
  console.log(`${mutant}: ${verdict} ${failedIn(run).join(', ')}`);
  failures += Number(verdict === 'fail');
  if (shrunk === undefined) continue;
  console.log(`After the run: ${Math.round(seconds - (durationsMs.start + durationsMs.run) / 1_000)} s`);
  console.log('text' in shrunk ? shrunk.text.trimEnd() : shrunk.reason);
  if (!('text' in shrunk)) continue;
  const replay = ['replay', join(options.out, mutant, 'run', run.run, failedScenarioFile)];
  const again = Array.from({ length: replays }, (_, at) => once(`${mutant}/replay-${at + 1}`, replay));
  const correct = once(`${mutant}/correct`, [...replay, ...nodeFlags()]);
  const outcomes = again.map((each) => failedIn(each).join('+') || each.verdict);
  console.log(
    `${lengthOf(shrunk.text)} lines. Replays: ${outcomes.join(', ')}. Correct node: ${correct.verdict}.\n`,
  );
  shortOnes += Number(lengthOf(shrunk.text) <= linesMax && again[0]?.verdict === 'fail');
}
console.log(
  `${shortOnes} of ${failures} failed runs gave at most ${linesMax} lines that failed in their first replay.`,
);
if (shortOnes < shortOnesMin) process.exitCode = 1;
