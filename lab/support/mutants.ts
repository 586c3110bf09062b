/**
 * The names and descriptions of the mutants: reference nodes with one deliberate bug each. Their code is in
 * `node/mutants`.
 */
import { usage } from './lab-error.ts';
import listed from './mutants.json' with { type: 'json' };
import { similarNames } from './similar-names.ts';

export type MutantTheme = keyof typeof listed;

export interface NamedMutant {
  readonly name: string;
  readonly theme: MutantTheme;
  /** What the faulty node does, as a verb phrase that completes "The node …". */
  readonly does: string;
  /** The publication that forbids this behaviour, or the project that had this bug. */
  readonly source: string;
}

/** All mutants, grouped by theme in the order of the Raft paper. */
export const mutants: readonly NamedMutant[] = Object.entries(listed).flatMap(([theme, mutations]) =>
  Object.entries(mutations).map(([name, { does, source }]) => ({
    name,
    theme: theme as MutantTheme,
    does,
    source,
  })),
);

/** @throws LabError `usage` if there is no mutant of this name */
export function mutantNamed(name: string): NamedMutant {
  const found = mutants.find((mutant) => mutant.name === name);
  if (found !== undefined) return found;
  const suggestions = similarNames(name, mutants);
  throw usage(
    `Unknown mutant "${name}". Similar names: ${suggestions.join(', ')}. bench/results/mutants.md lists all mutants.`,
  );
}
