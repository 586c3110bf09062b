/** The simulated reference node as a store that serves reads from its own state. */
import type { Effects, Input, RequestId } from '@raft-lab/node/core/effects.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import { withCore } from '@raft-lab/node/mutants/interceptors.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import type { LocalReads } from '../../formats/history/history.ts';
import { episodePlan } from '../../formats/plan/generate/episode-plan.ts';
import { allAbilities } from '../../formats/plan/generate/scenarios/source.ts';
import { generatedKinds, type Plan } from '../../formats/plan/plan.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { searchSetup } from '../sim-plan.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';
import { asStore } from './as-store.ts';

class ReadsAtOnce extends Raft {
  readonly #reads: RequestId[] = [];

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'read') this.#reads.push(input.request);
    else super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    return { ...effects, reads: [...effects.reads, ...this.#reads.splice(0)] };
  }
}

export const localReaders: Readonly<Record<LocalReads, Mutant>> = {
  all: { name: 'local-reads', parts: withCore(ReadsAtOnce) },
  followers: mutantNamed('reads-at-followers'),
};

export function storeEpisode(seed: number): Plan {
  const abilities = { ...allAbilities, capture: false };
  return episodePlan({ kinds: generatedKinds, abilities, changesJointly: true, largeValues: false }, seed);
}

/** The lab sees only what an adapter would show. */
export function simulateStore(
  node: Mutant | undefined,
  plan: Plan,
  localReads?: LocalReads,
): Promise<SimOutcome> {
  return simulateReference(
    node,
    { ...searchSetup(plan), usesRpc: false },
    { onCluster: (cluster) => void asStore(cluster, { localReads }) },
  );
}
