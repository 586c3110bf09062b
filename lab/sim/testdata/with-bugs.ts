import { compose, type Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { mutantImplementations } from '../reference/mutant-implementations.ts';

/** Returns a node that has the bugs of several mutants. They must change different rules or components. */
export function withBugs(...names: readonly string[]): Mutant {
  const mutants = names.map((name) => {
    const mutant = mutantImplementations.get(name);
    if (mutant === undefined) throw new Error(`there is no mutant ${name}`);
    return mutant;
  });
  return {
    name: names.join('+'),
    rules: mutants.reduce((all, { rules }) => ({ ...all, ...rules }), {}),
    parts: (reference) => mutants.reduce((all, mutant) => compose(mutant, all), reference),
  };
}
