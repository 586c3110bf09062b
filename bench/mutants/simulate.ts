/**
 * `make sim`: runs seeds on the reference node, and checks its internal state after every event. Exits with 1 if a seed
 * fails, and with 3 if one is inconclusive or nearly idle, or if a situation that the simulator counts never arose.
 */
import { parseArgs } from 'node:util';
import { simDefaults } from '../../lab/sim/sim-plan.ts';
import { addCounts, counterNames, zeroCounts } from '../../lab/sim/world/counters.ts';
import { mutantNamed } from '../../lab/support/mutants.ts';
import { countOf } from '../support/session.ts';
import { seedThreads, withConsecutiveSeeds } from './seed-summary.ts';

/** A run with fewer operations tests too little. */
const operationsMin = 500;

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '500' },
    'first-seed': { type: 'string', default: '1' },
    mutant: { type: 'string' },
  },
});
const mutant = values.mutant && mutantNamed(values.mutant).name;
const first = { ...simDefaults, mutant, seed: countOf('--first-seed', values['first-seed']) };
const tasks = withConsecutiveSeeds(first, countOf('--seeds', values.seeds));

const totals = zeroCounts();
const runs = { passed: 0, failed: 0, inconclusive: 0 };
await using threads = seedThreads();
for await (const { seed, verdict, finding, counts } of threads.each(tasks)) {
  addCounts(totals, counts);
  if (verdict === 'pass' && counts.operationsBegun >= operationsMin) {
    runs.passed += 1;
    continue;
  }
  runs[verdict === 'fail' ? 'failed' : 'inconclusive'] += 1;
  const why = finding ? `${verdict}, ${finding.property}: ${finding.message}` : 'too few operations';
  console.log(`seed ${seed}: ${why}`);
  console.log(`  ./raft-lab playground${mutant ? ` --mutant ${mutant}` : ''} --seed ${seed}`);
}
const neverSeen = counterNames.filter((name) => totals[name] === 0);
console.log(totals, runs);
if (neverSeen.length > 0)
  console.log(`No run had these situations: ${neverSeen.join(', ')}. Try more seeds.`);
if (runs.failed > 0) process.exitCode = 1;
else if (runs.inconclusive > 0 || neverSeen.length > 0) process.exitCode = 3;
