/** What the tests of the reference node with separate clocks share with `bench/separate-clocks.ts`. */
import { topics } from '../../../scenario/topics.ts';
import { randomVariants } from '../../../support/variants.ts';
import type { ClockedRun } from '../../clocked/run-clocked.ts';
import { referenceSimulator } from '../../simulator/reference-simulator.ts';
import { handwrittenScenarios } from '../handwritten.ts';
import { scenarioOf, type CounterexampleTest } from '../tests.ts';

/** This many consecutive seeds have all handwritten scenarios. */
export const seedsPerCycle = 11;

/** Runs a random scenario of each topic, and some handwritten ones, on the seed's combination of variants. */
export async function* variantRuns(
  seed: number,
): AsyncGenerator<ClockedRun & { readonly name: string; readonly variant: string }> {
  const variant = randomVariants(seed).join();
  const simulator = referenceSimulator({ kind: 'reference', ...(variant !== '' && { variant }) });
  const tests: CounterexampleTest[] = [
    ...topics.map((topic) => ({ kind: 'random' as const, name: `${topic}/random-${seed}`, topic, seed })),
    ...handwrittenScenarios
      .filter((_, at) => at % seedsPerCycle === seed % seedsPerCycle)
      .map((each) => ({ kind: 'handwritten' as const, ...each })),
  ];
  for (const test of tests)
    yield { ...(await simulator.runClocked({ ...scenarioOf(test), seed })), name: test.name, variant };
}
