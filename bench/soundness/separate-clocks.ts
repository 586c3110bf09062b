/**
 * Tests the scenarios with separate clocks on the reference node.
 *
 *     node --conditions=raft-lab:source bench/soundness/separate-clocks.ts variants [FIRST_SEED] [SEEDS]
 *     node --conditions=raft-lab:source bench/soundness/separate-clocks.ts mutants
 *
 * `variants` looks for false accusations. `mutants` prints the first test of the stage `scenarios` that catches each.
 */
import { variantRuns } from '../../lab/sim/counterexamples/testdata/reference-runs.ts';
import { scenarioOf } from '../../lab/sim/counterexamples/tests.ts';
import { mutantImplementations } from '../../lab/sim/reference/mutant-implementations.ts';
import { referenceSimulator } from '../../lab/sim/simulator/reference-simulator.ts';
import { usualTests } from '../../lab/sim/stages/select-tests.ts';

async function checkVariants(firstSeed = 1, seeds = 1_000): Promise<void> {
  const counts = { reached: 0, missed: 0, limited: 0, accused: 0 };
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1)
    for await (const { name, variant, harm, limit, miss } of variantRuns(seed)) {
      counts[(harm && 'accused') ?? (limit && 'limited') ?? (miss === undefined ? 'reached' : 'missed')] += 1;
      const problem = harm?.seen ?? limit?.message;
      if (problem !== undefined) console.log(`seed ${seed}, ${name}, ${variant}: ${problem}`);
    }
  console.log(counts);
  process.exitCode = counts.accused > 0 ? 1 : 0;
}

async function checkMutants(): Promise<void> {
  let caught = 0;
  for (const mutant of mutantImplementations.keys()) {
    const simulator = referenceSimulator({ kind: 'reference', mutant });
    for (const test of usualTests().filter(({ kind }) => kind !== 'neighbours')) {
      const { harm } = await simulator.runClocked(scenarioOf(test));
      if (harm === undefined) continue;
      console.log(`${mutant}, ${test.name}, ${harm.kind}: ${harm.seen}`);
      caught += 1;
      break;
    }
  }
  console.log(`${caught} of ${mutantImplementations.size} mutants show harm`);
}

const [subject, ...rest] = process.argv.slice(2);
const numbers = rest.map(Number);
if (subject === 'mutants') await checkMutants();
else if (subject === 'variants' && numbers.every(Number.isSafeInteger)) await checkVariants(...numbers);
else throw new Error('Expected "mutants", or "variants [FIRST_SEED] [SEEDS]".');
