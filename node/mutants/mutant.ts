/**
 * A mutant is the reference node with one deliberate bug. The same mutant runs both as a process and in the
 * simulator. `lab/support/mutants.json` describes each bug and cites the source of the rule that it violates.
 */
import type { Rules } from '../core/rules.ts';
import type { Composition } from '../runtime/composition.ts';

export interface Mutation {
  /** Replacements for rules of the core. */
  readonly rules?: Partial<Rules>;
  /** Replacements for other components of the reference node. */
  readonly parts?: ChangeParts;
}

/** Mutations by name, as passed to `--mutant`. */
export type Mutations = Readonly<Record<string, Mutation>>;

export interface Mutant extends Mutation {
  readonly name: string;
}

export type ChangeParts = (reference: Composition) => Partial<Omit<Composition, 'rules'>>;

/** Returns the components of the `reference` node, with the mutant's replacements applied. */
export function compose({ rules, parts }: Mutant, reference: Composition): Composition {
  return { ...reference, ...parts?.(reference), rules: { ...reference.rules, ...rules } };
}
