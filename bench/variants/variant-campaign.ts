/** Runs the conformance tests and the search against many random combinations of variants (`docs/evidence/variants.md`). */
import { casesWithoutCrashPoints } from '../../lab/conformance/cases/all-cases.ts';
import { usage } from '../../lab/support/lab-error.ts';
import { siblingModule } from '../../lab/support/sibling-module.ts';
import { similarNames } from '../../lab/support/similar-names.ts';
import { randomVariants, variantsNamed } from '../../lab/support/variants.ts';
import type { Checkpoint } from '../support/checkpoint.ts';
import { OnThreads } from '../support/on-threads.ts';
import { searchCaseName, type CombinationResult, type CombinationTask } from './check-combination.ts';
import {
  addResult,
  describeAccusation,
  emptyTally,
  type CampaignFilter,
  type VariantTally,
} from './variant-tally.ts';

/** The results are saved, and progress is printed, after this many combinations. */
const saveEvery = 20;

/** @throws LabError `usage` for an unknown test case, or if the earlier results are of another selection */
export async function runVariantCampaign(
  { firstSeed, seeds }: { readonly firstSeed: number; readonly seeds: number },
  selection: CampaignFilter,
  checkpoint: Checkpoint<VariantTally>,
): Promise<VariantTally> {
  const { variant, only } = selection;
  if (
    only !== undefined &&
    only !== searchCaseName &&
    !casesWithoutCrashPoints.some(({ name }) => name === only)
  )
    throw usage(
      `Unknown test case "${only}". Similar names: ${similarNames(only, casesWithoutCrashPoints).join(', ')}.`,
    );
  const tally = checkpoint.earlier ?? emptyTally(selection);
  if (JSON.stringify(tally.selection) !== JSON.stringify(selection))
    throw usage(
      `The earlier results are for ${JSON.stringify(tally.selection)}. Repeat those variables, or omit RESUME.`,
    );
  const done = new Set(tally.seeds);
  function* tasks(): Generator<CombinationTask> {
    for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
      if (done.has(seed)) continue;
      const variants = variant === undefined ? randomVariants(seed) : variantsNamed(variant);
      yield { seed, variants, cases: casesOf(seed, selection), known: tally.accusations };
    }
  }
  await using threads = new OnThreads<CombinationTask, CombinationResult>(
    siblingModule(import.meta.url, 'combination-thread'),
  );
  for await (const result of threads.each(tasks())) {
    for (const accusation of addResult(tally, result)) console.log(describeAccusation(accusation, selection));
    if (tally.seeds.length % saveEvery !== 0) continue;
    console.log(`${tally.seeds.length} combinations, ${tally.accusedSeeds.length} accused`);
    checkpoint.save(tally);
  }
  checkpoint.save(tally);
  return tally;
}

/** Returns the test cases for one seed. Consecutive seeds get consecutive samples, so all cases take turns. */
export function casesOf(
  seed: number,
  { sample = Infinity, only }: Omit<CampaignFilter, 'variant'>,
): readonly string[] {
  if (only !== undefined) return [only];
  const { length } = casesWithoutCrashPoints;
  const first = sample >= length ? 0 : (seed * sample) % length;
  const sampled = casesWithoutCrashPoints.filter((_, at) => (at - first + length) % length < sample);
  return [...sampled.map(({ name }) => name), searchCaseName];
}
