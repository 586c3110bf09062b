/**
 * Verifies bench/results/mutants.md: the simulator still catches each listed mutant, and each Raft rule that the
 * simulator checks catches at least one mutant.
 */
import { describe, expect, test } from '@jest/globals';
import { mutantNamed } from '../../lab/support/mutants.ts';
import type { InvariantName } from '../../lab/check/invariants/violation.ts';
import { deciders, sourcesOf } from '../../lab/check/invariants/testdata/deciders.ts';
import { simDefaults } from '../../lab/sim/sim-plan.ts';
import { simulate } from '../../lab/sim/sim-run.ts';
import { findable, checkThatCatches, rows, seedsMax } from './testing/mutants-page.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';

const checkers = ['sim/reference/invariants/transitions/*.ts', 'check/invariants/full-view/*.ts'].flatMap(
  sourcesOf,
);
/**
 * Rules that are not required to detect a mutant here. `sim-invariants.test.ts` already shows that the
 * simulator reports their violations.
 */
const exempt: readonly InvariantName[] = ['log-matching', 'committed-never-changes', 'equal-applied-hash'];
const checkedRules = deciders()
  .filter(
    ({ name, rule }) => !exempt.includes(rule) && checkers.some(({ text }) => text.includes(`${name}(`)),
  )
  .map(({ rule }) => rule);

/**
 * Maps a rule to a mutant that violates it, but only after violating another rule. bench/results/mutants.md lists only
 * the first violated rule, so these rules never appear there.
 */
const later: Partial<Record<InvariantName, string>> = {
  'one-leader-a-term': 'counts-refused-votes',
  'earlier-terms-ignored': 'obeys-old-leaders',
  'agrees-before-appending': 'appends-anything',
  'one-change-at-a-time': 'changes-twice-at-once',
  'commits-what-quorum-holds': 'commits-what-union-holds',
};

/** For a rule that few runs violate, a seed that does. The search starts there. */
const knownSeeds: Partial<Record<InvariantName, number>> = { 'one-change-at-a-time': 3 };

/**
 * Returns whether the mutant violates `rule` with any of `seedsMax` seeds. The runs do not stop at
 * violations of other rules.
 */
async function isViolated(rule: InvariantName, mutant: string): Promise<boolean> {
  const violated = new Set<InvariantName>();
  const first = knownSeeds[rule] ?? 1;
  for (let seed = first; seed < first + seedsMax && !violated.has(rule); seed += 1) {
    await simulate({ ...simDefaults, seed, keepGoing: true }, mutantNamed(mutant), (cluster) =>
      cluster.onEvent((event) => {
        if (event.kind === 'violation') violated.add(event.rule);
      }),
    );
  }
  return violated.has(rule);
}

describe('the page of mutants', () => {
  const finders = new Set<string | undefined>();
  test.each(sampled(findable, (_, at) => at % 10 === 0))('$mutant is caught', async (row) => {
    const finder = await checkThatCatches(row);
    expect(finder).toBeDefined();
    finders.add(finder);
  });

  test.each(sampled(checkedRules))('%s catches a mutant', async (rule) => {
    const mutant = later[rule] ?? rows.find(({ property }) => property === rule)?.mutant;
    const finds = finders.has(rule) || (mutant !== undefined && (await isViolated(rule, mutant)));
    expect(finds).toBe(true);
  });
});
