/** What the tests of the reference node with separate clocks share with `bench/soundness/separate-clocks.ts`. */
import { isServiceTopic, raftTopics } from '../../../scenario/topics.ts';
import { randomVariants } from '../../../support/variants.ts';
import type { ClockedRun } from '../../clocked/run-clocked.ts';
import { referenceSimulator } from '../../simulator/reference-simulator.ts';
import { handwrittenScenarios } from '../handwritten.ts';
import { scenarioOf, type CounterexampleTest, testNamed } from '../tests.ts';

/** This many consecutive seeds have all handwritten scenarios. */
export const seedsPerCycle = 11;

/** Runs an episode of each topic, and some handwritten ones, on the seed's combination of variants. */
export async function* variantRuns(
  seed: number,
): AsyncGenerator<ClockedRun & { readonly name: string; readonly variant: string }> {
  const variant = randomVariants(seed).join();
  const simulator = referenceSimulator({ kind: 'reference', ...(variant !== '' && { variant }) });
  const tests: CounterexampleTest[] = [
    ...raftTopics.flatMap((topic) => testNamed(`${topic}/episode-${seed}`) ?? []),
    ...handwrittenScenarios
      .filter(({ topic }, at) => !isServiceTopic(topic) && at % seedsPerCycle === seed % seedsPerCycle)
      .map((each) => ({ kind: 'handwritten' as const, ...each })),
  ];
  for (const test of tests)
    yield { ...(await simulator.runClocked({ ...scenarioOf(test), seed })), name: test.name, variant };
}
