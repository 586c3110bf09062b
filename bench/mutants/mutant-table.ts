/** Generates bench/results/mutants.md, which shows the mutants that the simulator catches, and how soon. */
import type { FirstFinding } from '../../lab/sim/sim-run.ts';
import type { NamedMutant } from '../../lab/support/mutants.ts';
import { markdownPage, markdownTable } from '../support/markdown-table.ts';
import { outOfReach } from './out-of-reach.ts';

/** The result of running a mutant, or the reference node, with one seed after another until a run fails. */
export interface Search {
  /** Null if no run failed. */
  readonly caught: (FirstFinding & { readonly seed: number }) | null;
  readonly runs: number;
}

export interface MutantBank {
  readonly mutants: readonly (Search & { readonly mutant: string })[];
  /** The control: the reference node, on every seed up to the highest one that a mutant needed. */
  readonly reference: Search;
}

/** @param mutants the mutants to list, in the order of the table's rows */
export function mutantTable(mutants: readonly NamedMutant[], bank: MutantBank): string {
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
    `${caught.length} of ${mutants.length} mutants are caught. ${describeControl(bank.reference)}`,
    markdownTable(['mutant', 'what it does', 'source', 'caught by', 'seed', 'seconds'], caught),
    ...(missed.length === 0 ? [] : ['## Not caught', notCaught]),
  );
}

/** The content of bench/results/mutants.json, from which the tests rerun each mutant. Null means not caught. */
export type CatchingSeeds = Record<string, { readonly property: string; readonly seed: number } | null>;

export function catchingSeeds({ mutants }: MutantBank): CatchingSeeds {
  return Object.fromEntries(
    mutants.map(({ mutant, caught }) => [mutant, caught && { property: caught.property, seed: caught.seed }]),
  );
}

function describeControl({ caught, runs }: Search): string {
  return caught === null
    ? `The unmodified reference node passes with every seed from 1 to ${runs}.`
    : `The reference node must never fail, but it fails with seed ${caught.seed}: ${caught.message}.`;
}
