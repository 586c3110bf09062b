/** Runs the conformance tests and the search against many random combinations of variants (`docs/evidence/variants.md`). */
import { casesWithoutCrashPoints } from '../../conformance/cases/all-cases.ts';
import { stepsCaseName } from '../../check/expected/expected-failures.ts';
import { usage } from '../../support/lab-error.ts';
import { similarNames } from '../../support/similar-names.ts';
import { randomVariants, variantsNamed } from '../../support/variants.ts';
import { searchCaseName, type CombinationTask } from './check-combination.ts';
import {
  addResult,
  describeAccusation,
  emptyTally,
  type CampaignFilter,
  type VariantTally,
} from './variant-tally.ts';
import { Workers, type CampaignOptions, type ResultFile } from './workers.ts';

/** The results are saved, and progress is printed, after this many combinations. */
const saveEvery = 20;

/** @throws LabError `usage` for an unknown test case, or if the earlier results are of another selection */
export async function runVariantCampaign(
  runs: CampaignOptions,
  { sample, only }: Omit<CampaignFilter, 'variant'>,
  file: ResultFile<VariantTally | null>,
): Promise<VariantTally> {
  const { firstSeed, seeds, variant, logLine } = runs;
  const selection = { variant, sample, only };
  if (
    only !== undefined &&
    only !== stepsCaseName &&
    only !== searchCaseName &&
    !casesWithoutCrashPoints.some(({ name }) => name === only)
  )
    throw usage(
      `Unknown test case "${only}". Similar names: ${similarNames(only, casesWithoutCrashPoints).join(', ')}.`,
    );
  const tally = file.earlier ?? emptyTally(selection);
  if (JSON.stringify(tally.selection) !== JSON.stringify(selection))
    throw usage(
      `The earlier results are for ${JSON.stringify(tally.selection)}. Repeat those flags, or omit --resume.`,
    );
  const done = new Set(tally.seeds);
  function* tasks(): Generator<CombinationTask> {
    for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
      if (done.has(seed)) continue;
      const variants = variant === undefined ? randomVariants(seed) : variantsNamed(variant);
      yield { seed, variants, cases: casesOf(seed, selection), known: tally.accusations };
    }
  }
  await using workers = new Workers(runs, seeds);
  for await (const result of workers.checkCombinations(tasks())) {
    for (const accusation of addResult(tally, result)) logLine(describeAccusation(accusation, selection));
    if (tally.seeds.length % saveEvery !== 0) continue;
    logLine(`${tally.seeds.length} combinations, ${tally.accusedSeeds.length} accused`);
    await file.keep(tally);
  }
  await file.keep(tally);
  return tally;
}

/** Returns the test cases for one seed. Consecutive seeds get consecutive samples, so all cases take turns. */
export function casesOf(
  seed: number,
  { sample = Infinity, only }: Omit<CampaignFilter, 'variant'>,
): readonly string[] {
  // The search has replaced the generated steps, whose name is released.
  if (only !== undefined) return [only === stepsCaseName ? searchCaseName : only];
  const { length } = casesWithoutCrashPoints;
  const first = sample >= length ? 0 : (seed * sample) % length;
  const sampled = casesWithoutCrashPoints.filter((_, at) => (at - first + length) % length < sample);
  return [...sampled.map(({ name }) => name), searchCaseName];
}
