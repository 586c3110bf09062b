/**
 * The names and descriptions of the mutants: reference nodes with one deliberate bug each. Their code is in
 * `node/mutants`.
 */
import { formerMutants, removedMutants } from './former-names.ts';
import { usage } from './lab-error.ts';
import listed from './mutants.json' with { type: 'json' };

export interface NamedMutant {
  readonly name: string;
  readonly theme: string;
  /** What the faulty node does, as a verb phrase that completes "The node …". */
  readonly does: string;
  /** The publication that forbids this behaviour, or the project that had this bug. */
  readonly source: string;
}

/** All mutants, grouped by theme in the order of the Raft paper. */
export const mutants: readonly NamedMutant[] = Object.entries(listed).flatMap(([theme, mutations]) =>
  Object.entries(mutations).map(([name, { does, source }]) => ({ name, theme, does, source })),
);

/** How many similar names to suggest in the error for an unknown mutant name. */
const suggestionsMax = 4;

/** @throws LabError `usage` if there is no mutant of this name */
export function mutantNamed(name: string): NamedMutant {
  const nameNow = formerMutants.get(name) ?? name;
  const found = mutants.find((mutant) => mutant.name === nameNow);
  if (found !== undefined) return found;
  if (removedMutants.has(name))
    throw usage(
      `Mutant "${name}" was removed. It has no replacement, because the reference core no longer has the rule that it violated. docs/mutants.md lists all mutants.`,
    );
  const suggestions = mutants
    .map((mutant) => mutant.name)
    .toSorted((a, b) => similarity(b, name) - similarity(a, name))
    .slice(0, suggestionsMax);
  throw usage(
    `Unknown mutant "${name}". Similar names: ${suggestions.join(', ')}. docs/mutants.md lists all mutants.`,
  );
}

/** Returns the number of letter trigrams of `name` that also occur in `other`. */
function similarity(name: string, other: string): number {
  const trigrams = Array.from(name, (_, at) => name.slice(at, at + 3));
  return trigrams.filter((trigram) => /^[a-z]{3}$/.test(trigram) && other.includes(trigram)).length;
}
