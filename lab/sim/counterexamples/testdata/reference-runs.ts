/** What the tests of the reference node with separate clocks share with `bench/soundness/separate-clocks.ts`. */
import { seededRandom } from '@raft-lab/workloads';
import { builtInText } from '../../../scenario/catalogue.ts';
import { listNeighbours } from '../../../scenario/generate/separate-clocks/list-neighbours.ts';
import { type Topic, isServiceTopic, raftTopics } from '../../../scenario/topics.ts';
import { randomVariants } from '../../../support/variants.ts';
import type { ClockedRun } from '../../clocked/run-clocked.ts';
import { referenceSimulator } from '../../simulator/reference-simulator.ts';
import { allScenarios, handwrittenScenarios } from '../handwritten.ts';
import { scenarioOf, type NamedTest, neighbourOf, testNamed } from '../tests.ts';

/** This many consecutive seeds have all handwritten scenarios. */
export const seedsPerCycle = 11;

/** Runs an episode and a neighbour of each topic, and some handwritten ones, on the seed's combination of variants. */
export async function* variantRuns(
  seed: number,
): AsyncGenerator<ClockedRun & { readonly name: string; readonly variant: string }> {
  const variant = randomVariants(seed).join();
  const simulator = referenceSimulator({ kind: 'reference', ...(variant !== '' && { variant }) });
  const tests: NamedTest[] = [
    ...raftTopics.flatMap((topic) => testNamed(`${topic}/episode-${seed}`) ?? []),
    ...raftTopics.map((topic) => someNeighbour(topic, seed)),
    ...handwrittenScenarios
      .filter(({ topic }, at) => !isServiceTopic(topic) && at % seedsPerCycle === seed % seedsPerCycle)
      .map((each) => ({ kind: 'handwritten' as const, ...each })),
  ];
  for (const test of tests)
    yield { ...(await simulator.runClocked({ ...scenarioOf(test), seed })), name: test.name, variant };
}

/** The reference node has no goroutines to stall. */
function someNeighbour(topic: Topic, seed: number): NamedTest {
  const random = seededRandom(seed);
  const opening = random.pick(allScenarios.filter((each) => each.topic === topic));
  const neighbours = listNeighbours(topic, { ...opening, text: builtInText(opening.name) });
  return neighbourOf(opening, random.pick(neighbours.filter(({ stall }) => stall === undefined)).name);
}
