/** The combined results of a campaign over variants. */
import type { Accusation, CaseOutcome, CombinationResult } from './check-combination.ts';

/** The flags that narrow a campaign. */
export interface CampaignFilter {
  readonly variant?: string | undefined;
  readonly sample?: number | undefined;
  readonly only?: string | undefined;
}

type Outcomes = Record<CaseOutcome, number>;

export interface VariantTally {
  readonly selection: CampaignFilter;
  /** The seeds of the finished combinations. */
  readonly seeds: number[];
  readonly accusedSeeds: number[];
  /** The seeds on which no test case passed or failed, so that nothing was checked. */
  readonly uncheckedSeeds: number[];
  /** The lowest number of test cases that one combination passed. Null before the first result. */
  fewestPassed: number | null;
  readonly byCase: Record<string, Outcomes>;
  readonly accusations: Accusation[];
}

export function emptyTally(selection: CampaignFilter): VariantTally {
  return {
    selection,
    seeds: [],
    accusedSeeds: [],
    uncheckedSeeds: [],
    fewestPassed: null,
    byCase: {},
    accusations: [],
  };
}

/** Adds the result of one combination, and returns those of its accusations that are new. */
export function addResult(
  tally: VariantTally,
  { seed, outcomes, accusations }: CombinationResult,
): readonly Accusation[] {
  for (const [testCase, outcome] of outcomes) {
    const counts = (tally.byCase[testCase] ??= {
      passed: 0,
      failed: 0,
      advice: 0,
      skipped: 0,
      inconclusive: 0,
    });
    counts[outcome] += 1;
  }
  const passed = outcomes.filter(([, outcome]) => outcome === 'passed').length;
  tally.seeds.push(seed);
  tally.fewestPassed = Math.min(tally.fewestPassed ?? passed, passed);
  if (accusations.length > 0) tally.accusedSeeds.push(seed);
  else if (passed === 0) tally.uncheckedSeeds.push(seed);
  const keyOf = ({ testCase, rule, variants }: Accusation): string => [testCase, rule, ...variants].join(' ');
  const known = new Set(tally.accusations.map(keyOf));
  const added = accusations.filter((accusation) => !known.has(keyOf(accusation)));
  tally.accusations.push(...added);
  return added;
}

/** Returns 1 for an accusation, and 3 if nothing was checked on some combination. */
export function exitCodeOfTally({ accusations, seeds, uncheckedSeeds }: VariantTally): 0 | 1 | 3 {
  if (accusations.length > 0) return 1;
  return seeds.length === 0 || uncheckedSeeds.length > 0 ? 3 : 0;
}

/** Describes an accusation, with the command that replays it. */
export function describeAccusation(
  { testCase, rule, seen, seed, variants, failsAlone }: Accusation,
  selection: CampaignFilter,
): string {
  const variables = {
    FIRST_SEED: seed,
    COMBINATIONS: 1,
    // If the test case fails without any variant, the seed's own combination replays it.
    VARIANT: variants.length > 0 ? variants.join(',') : selection.variant,
    ...(failsAlone ? { ONLY: testCase } : { SAMPLE: selection.sample }),
  };
  const replay = Object.entries(variables).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${value}`,
  );
  const node = variants.length > 0 ? variants.join(', ') : 'the reference node';
  return `${testCase} accuses ${node} (${rule}): ${seen}\n  make variants ${replay.join(' ')}`;
}

export function describeTally(tally: VariantTally): string {
  const { selection, seeds, accusedSeeds, uncheckedSeeds, fewestPassed, byCase, accusations } = tally;
  const total = (outcome: CaseOutcome): number =>
    Object.values(byCase).reduce((sum, counts) => sum + counts[outcome], 0);
  const [rarest] = Object.entries(byCase).toSorted(([, a], [, b]) => a.passed - b.passed);
  return [
    ...accusations.map((accusation) => describeAccusation(accusation, selection)),
    `${seeds.length} combinations, ${accusedSeeds.length} accused.`,
    `Test cases: ${total('passed')} passed, ${total('failed')} failed, ${total('advice')} with advice, ${total('skipped')} skipped, ${total('inconclusive')} inconclusive.`,
    ...(rarest === undefined
      ? []
      : [
          `Fewest passes: ${fewestPassed ?? 0} for one combination, and ${rarest[1].passed} for one test case (${rarest[0]}).`,
        ]),
    ...(uncheckedSeeds.length > 0
      ? [`Nothing was checked for these seeds: ${uncheckedSeeds.join(', ')}.`]
      : []),
    '',
  ].join('\n');
}
