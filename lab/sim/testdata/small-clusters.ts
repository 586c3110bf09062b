/**
 * Episodes on correct clusters of one to four voters. A sole voter needs no message, and two need each other, so these
 * sizes have legal states that larger clusters lack.
 */
import { episodePlan } from '../../formats/plan/generate/episode-plan.ts';
import { allAbilities } from '../../formats/plan/generate/scenarios/source.ts';
import { generatedKinds } from '../../formats/plan/plan.ts';
import { randomVariants } from '../../support/variants.ts';
import { withVariants } from '../reference/changed-node.ts';
import { searchSetup } from '../sim-plan.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';

/**
 * Two runs in three check the captured messages, and the others the nodes' state after every event. The latter needs
 * the reference node's own protocol instead of the RPCs. All runs check the traces.
 */
export function simulateSmallCluster(seed: number): Promise<SimOutcome> {
  const capture = seed % 3 !== 0;
  const abilities = { ...allAbilities, capture };
  const setup = searchSetup(
    episodePlan(
      { kinds: generatedKinds, abilities, changesJointly: true, largeValues: false, sizes: [1, 2, 3, 4] },
      seed,
    ),
  );
  const variants = seed % 4 === 0 ? undefined : withVariants(randomVariants(seed));
  return capture
    ? simulateReference(variants, setup, { traced: true })
    : simulateReference(variants, { ...setup, usesRpc: false }, { traced: true, invariants: 'fail' });
}
