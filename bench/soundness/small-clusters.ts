/**
 * Looks for false accusations of the reference node and its variants, in virtual time, on one to four voters that
 * shrink and grow.
 *
 *     node --conditions=raft-lab:source bench/soundness/small-clusters.ts [FIRST_SEED] [SEEDS]
 */
import { simulateSmallCluster } from '../../lab/sim/testdata/small-clusters.ts';

const [firstSeed = 1, seeds = 2_000] = process.argv.slice(2).map(Number);
const verdicts = { pass: 0, fail: 0, undecided: 0, error: 0 };
const changes = new Map<string, number>();
for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
  const { verdict, finding, history } = await simulateSmallCluster(seed);
  verdicts[verdict] += 1;
  for (const event of history) {
    if (event.f !== 'change-membership' || event.type !== 'ok') continue;
    const sizes = `${event.value.from.voters.length} to ${event.value.to.voters.length}`;
    changes.set(sizes, (changes.get(sizes) ?? 0) + 1);
  }
  if (finding !== undefined) console.log(`seed ${seed}: ${verdict}, ${finding.property}: ${finding.message}`);
}
console.log(verdicts, 'completed changes, by the number of voters:', Object.fromEntries([...changes].sort()));
process.exitCode = verdicts.fail + verdicts.error > 0 ? 1 : 0;
