/** The page of mutants: which are caught, and how soon. */
import type { NamedMutant } from '../../support/mutants.ts';
import { markdownPage, markdownTable, type Block } from './markdown-table.ts';
import type { MutantBank } from './mutant-bank.ts';
import { outOfReach } from './out-of-reach.ts';

/**
 * @param mutants in the order in which they are to be listed
 * @param appendix ends the page
 */
export function mutantTable(
  mutants: readonly NamedMutant[],
  bank: MutantBank,
  appendix: readonly Block[],
): string {
  const caught = [];
  const missed = [];
  for (const { name, does, source } of mutants) {
    const { caught: failure, runs = 0 } = bank.mutants.find(({ mutant }) => mutant === name) ?? {};
    if (failure) {
      const link = `[${failure.seed}](playground.html#mutant=${name}&seed=${failure.seed})`;
      caught.push([`\`${name}\``, does, source, failure.property, link, failure.atSeconds.toFixed(1)]);
    } else
      missed.push([`\`${name}\``, does, runs, runs === 0 ? 'not run' : (outOfReach[name] ?? 'not known')]);
  }
  const { reference } = bank;
  const notCaught = markdownTable(
    ['mutant', 'what it does', 'seeds tried', 'why, as far as is known'],
    missed,
  );
  return markdownPage(
    '# Mutants in the simulator',
    [
      'Each mutant is the reference node with one rule broken, run in virtual time in one seed after another until a run fails. `make sim-mutants`',
      'runs them all and writes this page; `./raft-lab sim --mutant <name> --seed <seed>` shows a row again, with its report, and the seed leads to the same moment in the',
      '[playground](playground.md), once `make playground` has built it. The last column says how',
      'many seconds of virtual time had gone by when the law of the cluster was broken, or how long the run was whose history proves it. A later change of',
      'what a run draws at random moves seeds and seconds; each mutant that is not known as a rare find is still caught within 200 seeds from its own on, or',
      'the tests fail.',
    ],
    `${caught.length} of ${mutants.length} are caught.${reference === null ? '' : ` Without a broken rule, ${reference.caught === null ? `none of seeds 1 to ${reference.runs} fails` : `seed ${reference.caught.seed} fails, and it must not: ${reference.caught.message}`}.`}`,
    markdownTable(['mutant', 'what it does', 'source', 'caught by', 'seed', 'seconds'], caught),
    ...(missed.length === 0 ? [] : ['## Not caught', notCaught]),
    ...appendix,
  );
}
