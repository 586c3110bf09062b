/** Decides once more, for a shrunk counterexample of a key-value service, which layer and which part it is charged to. */
import { type Topic, hasSnapshots, upToTopic } from '../../scenario/topics.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { isSameHarm } from '../clocked/harm.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import type { Counterexample, HarmOfTopic, ShrunkTrial } from './counterexample.ts';
import { type Attribution, isOfRaft, layerOf } from './layer.ts';
import { similarScenarios } from './similar-scenarios.ts';

const onlyNearby = "on the lab's Raft, the scenario passes, but a variant of it has the same kind of harm";

/**
 * @param shrunk has the layer of the test's whole scenario
 * @param found the harm that earlier tests have shown
 */
export async function withBlame(
  simulator: ClockedSimulator,
  shrunk: ShrunkTrial,
  test: { readonly topic: Topic; readonly scenario: Scenario },
  found: readonly HarmOfTopic[],
): Promise<Counterexample> {
  const { harm, scenario = test.scenario } = shrunk;
  let { needs } = shrunk;
  let { layer, whyUnknown }: Attribution = shrunk;
  if (!shrunk.isRepeat && (layer === 'probably-raft' || layer === 'unknown')) {
    // Without snapshots, more services run on the lab's Raft.
    const again = await layerOf(simulator, scenario, harm);
    if (again.layer === 'service' || (layer === 'unknown' && needs !== test.topic))
      ({ layer, whyUnknown } = again);
  }
  if (!shrunk.isRepeat && layer === 'probably-raft') {
    // A race in the service may need other steps on another Raft. But those may also reach another bug.
    const nearby = await layerOf(simulator, scenario, harm, similarScenarios(scenario));
    if (nearby.layer === 'service') [layer, whyUnknown] = ['unknown', onlyNearby];
  }
  if (!shrunk.isRepeat && layer === 'service' && hasSnapshots(needs)) {
    // The student's Raft may be all that hides the bug without snapshots.
    const plain = upToTopic(test.scenario, 'kv');
    if ((await layerOf(simulator, plain, harm)).layer === 'service') needs = 'kv';
  }
  const same = found.filter((each) => isSameHarm(each.harm, harm));
  const isCharged = same.some(
    (each) => each.needs === 'kv' && (each.layer === 'service' || each.layer === layer),
  );
  return {
    ...(await shrunk.explain(layer)),
    ...{ needs, layer, whyUnknown },
    isRepeat: shrunk.isRepeat || same.some((each) => each.needs === needs && each.layer === layer),
    ...(hasSnapshots(test.topic) &&
      !isOfRaft(layer) &&
      (needs === 'kv' || isCharged) && { isOfEarlierPart: true }),
  };
}
