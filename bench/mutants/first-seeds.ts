/**
 * `make sim-mutants`: runs each mutant with consecutive seeds until a run fails, and writes bench/results/mutants.md.
 * Exits with 1 if the reference node fails, or if a mutant survives that `outOfReach` does not list.
 */
import { parseArgs } from 'node:util';
import { simDefaults } from '../../lab/sim/sim-plan.ts';
import { mutants } from '../../lab/support/mutants.ts';
import { openCheckpoint } from '../support/checkpoint.ts';
import { countOf, publish } from '../support/session.ts';
import { catchingSeeds, mutantTable, type MutantBank, type Search } from './mutant-table.ts';
import { outOfReach } from './out-of-reach.ts';
import { seedThreads, withConsecutiveSeeds } from './seed-summary.ts';

/** The seeds for a mutant that is not expected to be caught. */
const outOfReachSeedsMax = 200;

const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '2000' }, resume: { type: 'boolean', default: false } },
});
const seeds = countOf('--seeds', values.seeds);
const checkpoint = openCheckpoint<MutantBank['mutants']>('mutants', values.resume);
await using threads = seedThreads();

/** Finds the lowest failing seed. */
async function firstFailure(mutant: string | undefined, seedsMax: number): Promise<Search> {
  let caught = null as Search['caught'];
  let runs = 0;
  const tasks = withConsecutiveSeeds({ ...simDefaults, mutant, seed: 1 }, seedsMax);
  function* untilCaught() {
    for (const task of tasks) if (caught === null) yield task;
  }
  for await (const { seed, verdict, finding } of threads.each(untilCaught())) {
    runs += 1;
    if (verdict === 'fail' && finding && seed < (caught?.seed ?? Infinity)) caught = { seed, ...finding };
  }
  return { caught, runs };
}

const searches: MutantBank['mutants'][number][] = [];
for (const { name } of mutants) {
  const seedsMax = name in outOfReach ? Math.min(seeds, outOfReachSeedsMax) : seeds;
  const earlier = checkpoint.earlier?.find(
    ({ mutant, caught, runs }) => mutant === name && (caught !== null || runs >= seedsMax),
  );
  const { caught, runs } = earlier ?? (await firstFailure(name, seedsMax));
  searches.push({ mutant: name, caught, runs });
  if (earlier === undefined) checkpoint.save(searches);
  console.log(
    name.padEnd(32),
    caught ? `seed ${caught.seed}, ${caught.property}` : `not caught in ${runs} runs`,
  );
}
const highestSeed = Math.max(...searches.map(({ caught }) => caught?.seed ?? 0));
const bank = { mutants: searches, reference: await firstFailure(undefined, highestSeed) };
publish('mutants.json', `${JSON.stringify(catchingSeeds(bank), null, 2)}\n`);
publish('mutants.md', mutantTable(mutants, bank));

const lost = searches.filter(({ mutant, caught }) => caught === null && !(mutant in outOfReach));
for (const { mutant } of lost)
  console.error(`${mutant} was not caught, and out-of-reach.ts does not say why.`);
if (bank.reference.caught) console.error(`The reference node fails with seed ${bank.reference.caught.seed}.`);
process.exitCode = lost.length > 0 || bank.reference.caught ? 1 : 0;
