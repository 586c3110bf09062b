/**
 * The page of mutants is true: each of its rows is caught again, and every rule that the simulator judges finds a mutant.
 */
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { mutantNamed } from '../lab/support/mutants.ts';
import type { Law } from '../lab/check/invariants/law.ts';
import { simDefaults } from '../lab/sim/sim-plan.ts';
import { simulate } from '../lab/sim/sim-run.ts';
import { findable, finderOf, rows, seedsMax } from './testing/mutants-page.ts';

/** The rules that are judged for single turns of a node, and those that the simulator and others judge alike. */
const root = new URL('../lab/', import.meta.url);
const judges = ['sim/invariants/turns/*.ts', 'check/invariants/judge-*.ts'].flatMap((files) =>
  globSync(files, { cwd: root }),
);
const sources = judges.map((file) => readFileSync(new URL(file, root), 'utf8'));
const reported = sources.join('').matchAll(/rule: '([\w-]+)'/g);
/** The simulator compares votes and logs with what nodes had before, and so finds forgotten terms, too. */
const notAsked = ['terms-grow', 'term-remembered'];
const judged = [...new Set([...reported].map(([, law]) => law as Law))].filter(
  (law) => !notAsked.includes(law),
);

/** Laws that others come before in the rows, each with a mutant that breaks it. */
const later: Partial<Record<Law, string>> = {
  'earlier-terms-ignored': 'obeys-old-leaders',
  'agrees-before-appending': 'appends-anything',
  'one-change-at-a-time': 'changes-twice-at-once',
  'commits-what-quorum-holds': 'commits-what-union-holds',
};

const limitMs = 600_000;

/** Whether a mutant breaks this law, if the run goes on after other laws are broken. */
async function isBroken(law: Law, mutant: string): Promise<boolean> {
  const broken = new Set<Law>();
  for (let seed = 1; seed <= seedsMax && !broken.has(law); seed += 1) {
    await simulate({ ...simDefaults, seed, keepGoing: true }, mutantNamed(mutant), (cluster) =>
      cluster.onEvent((event) => {
        if (event.kind === 'law-broken') broken.add(event.law);
      }),
    );
  }
  return broken.has(law);
}

describe('the page of mutants', () => {
  const finders = new Set<string | undefined>();
  test.each(findable)(
    '$mutant is caught',
    async (row) => {
      const finder = await finderOf(row);
      expect(finder).toBeDefined();
      finders.add(finder);
    },
    limitMs,
  );

  test.each(judged)(
    '%s finds a mutant',
    async (law) => {
      const mutant = later[law] ?? rows.find(({ property }) => property === law)?.mutant;
      const finds = finders.has(law) || (mutant !== undefined && (await isBroken(law, mutant)));
      expect(finds).toBe(true);
    },
    limitMs,
  );
});
