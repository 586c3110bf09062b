/**
 * A wrong node: the reference node with one mutation. Processes and the simulator run it alike.
 * `lab/support/mutants.json` says of each what it does, and which text forbids it.
 */
import type { Rules } from '../core/rules.ts';
import type { Composition } from '../runtime/composition.ts';

export interface Mutation {
  /** The rules of the core that the node breaks. */
  readonly rules?: Partial<Rules>;
  /** The other parts in which it differs from the right node. */
  readonly parts?: ChangeParts;
}

/** By the name that `--mutant` takes. */
export type Mutations = Readonly<Record<string, Mutation>>;

export interface Mutant extends Mutation {
  readonly name: string;
}

export type ChangeParts = (right: Composition) => Partial<Omit<Composition, 'rules'>>;

/** The parts of the wrong node. */
export function compose({ rules, parts }: Mutant, right: Composition): Composition {
  return { ...right, ...parts?.(right), rules: { ...right.rules, ...rules } };
}
