/**
 * `make power`: runs each mutant as a black box under the plan of `make jepsen`, with one seed after another until a run
 * catches it, and writes bench/results/power.md. Exits with 1 if the reference node fails, which runs as a control.
 */
import { parseArgs } from 'node:util';
import { simDefaults } from '../../lab/sim/sim-plan.ts';
import { mutants } from '../../lab/support/mutants.ts';
import { openCheckpoint } from '../support/checkpoint.ts';
import { countOf, publish } from '../support/session.ts';
import { unobservableMutants } from './out-of-reach.ts';
import { isCaught, powerTable, type PowerRun } from './power-table.ts';
import { seedThreads } from './seed-summary.ts';

/** The default run of `raft-lab test`. */
const defaultRun = { ...simDefaults, rate: 400, blackBox: true, traced: true, isDefaultRun: true };

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '5' },
    'first-seed': { type: 'string', default: '2001' },
    resume: { type: 'boolean', default: false },
  },
});
const firstSeed = countOf('--first-seed', values['first-seed']);
const endSeed = firstSeed + countOf('--seeds', values.seeds);
const checkpoint = openCheckpoint<readonly PowerRun[]>('power', values.resume);
const results = checkpoint.earlier?.filter(({ seed }) => seed >= firstSeed && seed < endSeed) ?? [];
const runsOf = (mutant: string | null): PowerRun[] => results.filter((run) => run.mutant === mutant);

function isOwed(mutant: string | null, seed: number): boolean {
  const runs = runsOf(mutant);
  if (runs.some((run) => run.seed === seed)) return false;
  if (mutant === null || seed === firstSeed) return true;
  // A run that finds nothing costs the most, so a bug that cannot show gets only one.
  return !runs.some(isCaught) && !(mutant in unobservableMutants);
}

const nodes = [...mutants.map(({ name }) => name), null];
await using threads = seedThreads();
for (let seed = firstSeed; seed < endSeed; seed += 1) {
  const tasks = nodes
    .filter((mutant) => isOwed(mutant, seed))
    .map((mutant) => ({ ...defaultRun, seed, mutant: mutant ?? undefined }));
  for await (const { mutant = null, verdict, finding = null, hasCause, failedProperties } of threads.each(
    tasks,
  )) {
    const run = {
      mutant,
      seed,
      finding: verdict === 'fail' ? finding : null,
      isTold: verdict !== 'fail' && hasCause,
      needsCapture: failedProperties.join() === 'messages',
    };
    results.push(run);
    checkpoint.save(results);
    console.log(
      (mutant ?? 'reference node').padEnd(32),
      `seed ${seed}: ${run.finding?.property ?? 'not caught'}`,
    );
  }
}
const powers = nodes.map((mutant) => ({ mutant, runs: runsOf(mutant) }));
publish('power.md', powerTable(mutants, powers, firstSeed));
process.exitCode = runsOf(null).some(isCaught) ? 1 : 0;
