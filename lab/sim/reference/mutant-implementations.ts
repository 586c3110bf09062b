/** The implementations of the mutants, by name. `lab/support/mutants.json` describes each. */
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { mutants } from '@raft-lab/node/mutants/mutants.ts';

export const mutantImplementations: ReadonlyMap<string, Mutant> = new Map(
  mutants.map((mutant) => [mutant.name, mutant]),
);

/** Adds the rules and components of a built-in mutant, which callers give by its name alone. */
export function withImplementation(mutant: Mutant): Mutant {
  return { ...mutantImplementations.get(mutant.name), ...mutant };
}
