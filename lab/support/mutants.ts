/**
 * The names of the wrong nodes, which every command takes, with the mistake of each. Their code is
 * `node/mutants`.
 */
import { formerMutants, goneMutants } from './former-names.ts';
import { usage } from './lab-error.ts';
import listed from './mutants.json' with { type: 'json' };

export interface NamedMutant {
  readonly name: string;
  readonly theme: string;
  /** The mistake, in words. */
  readonly does: string;
  /** The text that forbids it, or the project in which it was found. */
  readonly source: string;
}

/** By theme, in the order in which a reader meets them in the paper. */
export const mutants: readonly NamedMutant[] = Object.entries(listed).flatMap(([theme, mutations]) =>
  Object.entries(mutations).map(([name, { does, source }]) => ({ name, theme, does, source })),
);

/** The number of similar names that the error for an unknown name lists. */
const namesTold = 4;

/** @throws LabError `usage` if there is no mutant of this name */
export function mutantNamed(name: string): NamedMutant {
  const nameNow = formerMutants.get(name) ?? name;
  const found = mutants.find((mutant) => mutant.name === nameNow);
  if (found !== undefined) return found;
  if (goneMutants.has(name))
    throw usage(
      `Mutant "${name}" was removed. It has no replacement, because the reference core no longer has the rule that it violated. docs/mutants.md lists all mutants.`,
    );
  const alike = mutants
    .map((mutant) => mutant.name)
    .toSorted((one, other) => likeness(other, name) - likeness(one, name))
    .slice(0, namesTold);
  throw usage(
    `There is no mutant "${name}". Some that there are: ${alike.join(', ')}. docs/mutants.md lists them all.`,
  );
}

/** The number of sequences of three letters that `one` shares with `other`. */
function likeness(one: string, other: string): number {
  const threes = Array.from(one, (_, at) => one.slice(at, at + 3));
  return threes.filter((three) => /^[a-z]{3}$/.test(three) && other.includes(three)).length;
}
