/**
 * Looks for false accusations in the episodes that only real nodes get: those with a lasting latency, races and varied
 * openings. It plays them on random variants of the reference node in virtual time, as a store and with captured messages.
 *
 *     node --conditions=raft-lab:source bench/soundness/real-episodes.ts [FIRST_SEED] [SEEDS]
 */
import { episodePlan } from '../../lab/formats/plan/generate/episode-plan.ts';
import { allAbilities } from '../../lab/formats/plan/generate/scenarios/source.ts';
import { withVariants } from '../../lab/sim/reference/changed-node.ts';
import { realLimits, simulateRealEpisode } from '../../lab/sim/testdata/real-episodes.ts';
import { randomVariants } from '../../lab/support/variants.ts';

const [firstSeed = 1, seeds = 1_000] = process.argv.slice(2).map(Number);
const ofContract = {
  ...realLimits,
  kinds: [...realLimits.kinds, 'message' as const],
  abilities: allAbilities,
};
const verdicts = { pass: 0, fail: 0, undecided: 0, error: 0 };
for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
  const isCaptured = seed % 3 !== 0;
  const plan = episodePlan(isCaptured ? ofContract : realLimits, seed);
  const node = seed % 4 === 0 || !isCaptured ? undefined : withVariants(randomVariants(seed));
  const { verdict, finding } = await simulateRealEpisode(node, plan, isCaptured);
  verdicts[verdict] += 1;
  if (finding !== undefined) console.log(`seed ${seed}: ${verdict}, ${finding.property}: ${finding.message}`);
}
console.log(verdicts);
process.exitCode = verdicts.fail + verdicts.error > 0 ? 1 : 0;
