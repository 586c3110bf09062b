/** Generates bench/results/mutants.md, which shows the mutants that the simulator catches, and how soon. */
import type { NamedMutant } from '../../support/mutants.ts';
import { markdownPage, markdownTable, type MarkdownBlock } from './markdown-table.ts';
import type { MutantBank } from './mutant-bank.ts';
import { outOfReach } from './out-of-reach.ts';

/**
 * @param mutants the mutants to list, in the order of the table's rows
 * @param appendix Markdown blocks to add at the end of the page
 */
export function mutantTable(
  mutants: readonly NamedMutant[],
  bank: MutantBank,
  appendix: readonly MarkdownBlock[],
): string {
  const caught = [];
  const missed = [];
  for (const { name, does, source } of mutants) {
    const { caught: failure, runs = 0 } = bank.mutants.find(({ mutant }) => mutant === name) ?? {};
    if (failure) {
      caught.push([
        `\`${name}\``,
        does,
        source,
        failure.property,
        failure.seed,
        failure.atSeconds.toFixed(1),
      ]);
    } else missed.push([`\`${name}\``, does, runs, runs === 0 ? 'not run' : (outOfReach[name] ?? 'unknown')]);
  }
  const { reference } = bank;
  const notCaught = markdownTable(['mutant', 'what it does', 'seeds tried', 'likely reason'], missed);
  return markdownPage(
    '# Mutants in the simulator',
    [
      'Each mutant is the reference node with one deliberate bug. The simulator runs it with consecutive seeds until a run fails.',
      '`make sim-mutants` runs all mutants and writes this page.',
      '`./raft-lab playground --mutant <name> --seed <seed>` shows the run of a row in the [playground](../../docs/learn/playground.md).',
      '',
      'The last column is the virtual time at which an invariant was violated. If the bug was found only by checking the history afterwards, the column gives the length of the run.',
      'Any change to the random choices of the simulator changes the seeds and times. The tests therefore require only that each mutant is caught',
      'within 200 seeds of the listed one, unless it is known to be caught rarely.',
    ],
    `${caught.length} of ${mutants.length} mutants are caught.${reference === null ? '' : ` ${describeControl(reference)}`}`,
    markdownTable(['mutant', 'what it does', 'source', 'caught by', 'seed', 'seconds'], caught),
    ...(missed.length === 0 ? [] : ['## Not caught', notCaught]),
    ...appendix,
  );
}

/** The content of bench/results/mutants.json, from which the tests rerun each mutant. Null means not caught. */
export type CatchingSeeds = Record<string, { readonly property: string; readonly seed: number } | null>;

export function catchingSeeds({ mutants }: MutantBank): CatchingSeeds {
  return Object.fromEntries(
    mutants.map(({ mutant, caught }) => [mutant, caught && { property: caught.property, seed: caught.seed }]),
  );
}

function describeControl({ caught, runs }: NonNullable<MutantBank['reference']>): string {
  return caught === null
    ? `The unmodified reference node passes with every seed from 1 to ${runs}.`
    : `The reference node must never fail, but it fails with seed ${caught.seed}: ${caught.message}.`;
}
